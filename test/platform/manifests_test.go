package platform_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"testing"

	"go.yaml.in/yaml/v3"
)

// object has the parts of a Kubernetes object that the test uses.
type object struct {
	Kind string
	Data map[string]string
	Spec struct {
		Replicas   int
		Containers []container
		Template   struct {
			Spec struct{ Containers []container }
		}
	}
}

type container struct {
	Args      []string
	Env       []struct{ Name, Value string }
	Startup   probe `yaml:"startupProbe"`
	Readiness probe `yaml:"readinessProbe"`
}

type probe struct {
	Get struct{ Path string } `yaml:"httpGet"`
}

// container returns the first container of a Pod or a Deployment.
func (o object) container() container {
	if o.Kind == "Pod" {
		return o.Spec.Containers[0]
	}
	return o.Spec.Template.Spec.Containers[0]
}

// manifest returns the object of one kind in a file of deploy/kubernetes.
func manifest(t *testing.T, file, kind string) object {
	t.Helper()
	text, err := os.ReadFile("../../deploy/kubernetes/" + file)
	if err != nil {
		t.Fatal(err)
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var o object
		switch err := decoder.Decode(&o); {
		case errors.Is(err, io.EOF):
			t.Fatalf("%s has no %s", file, kind)
		case err != nil:
			t.Fatalf("reading %s: %v", file, err)
		case o.Kind == kind:
			return o
		}
	}
}
