package platform_test

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// object has the parts of a Kubernetes object that the test uses.
type object struct {
	Kind     string
	Metadata struct{ Labels map[string]string }
	Data     map[string]string
	Spec     struct {
		Replicas   int
		Containers []container
		Template   struct {
			Spec struct {
				Containers []container
				Volumes    []volume
			}
		}
	}
}

type container struct {
	Args      []string
	Env       []struct{ Name, Value string }
	Startup   probe   `yaml:"startupProbe"`
	Readiness probe   `yaml:"readinessProbe"`
	Mounts    []mount `yaml:"volumeMounts"`
}

type volume struct {
	Name      string
	ConfigMap struct {
		Name     string
		Optional bool
	} `yaml:"configMap"`
}

type mount struct {
	Name string
	Path string `yaml:"mountPath"`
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

// mountOf returns the folder in which a Deployment's container sees a ConfigMap, or "" if it sees none.
// The pods must also start without that ConfigMap.
func (o object) mountOf(configMap string) string {
	for _, volume := range o.Spec.Template.Spec.Volumes {
		for _, mount := range o.container().Mounts {
			if mount.Name == volume.Name && volume.ConfigMap.Name == configMap && volume.ConfigMap.Optional {
				return mount.Path
			}
		}
	}
	return ""
}

// manifest returns the object of one kind in a file of deploy/kubernetes.
func manifest(t *testing.T, file, kind string) object {
	t.Helper()
	for _, o := range objectsIn(t, file) {
		if o.Kind == kind {
			return o
		}
	}
	t.Fatalf("%s has no %s", file, kind)
	return object{}
}

// objectsIn returns all objects in a file of deploy/kubernetes.
func objectsIn(t *testing.T, file string) (all []object) {
	t.Helper()
	decoder := yaml.NewDecoder(strings.NewReader(source(t, "deploy/kubernetes/"+file)))
	for {
		var o object
		switch err := decoder.Decode(&o); {
		case errors.Is(err, io.EOF):
			return all
		case err != nil:
			t.Fatalf("reading %s: %v", file, err)
		}
		all = append(all, o)
	}
}

// source returns a file of the project.
func source(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
