package platform_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

const guide = "docs/guides/run-in-containers.md"

var kubectlCommand = regexp.MustCompile("kubectl [^`#\n]+")

// A node that starts on the empty volume recovers its log from its peers, and may sign an entry that the
// restore then loses.
func TestTheGuidesRestoreStartsNoNodeOnTheEmptyVolume(t *testing.T) {
	_, steps, _ := strings.Cut(source(t, guide), ". Restore\n")
	steps, _, found := strings.Cut(steps, "kubectl logs --follow mirnode-restore")
	commands := kubectlCommand.FindAllString(steps, -1)
	if !found || len(commands) == 0 {
		t.Fatalf("%s has no steps that lead to the end of a restore", guide)
	}
	if want := "kubectl delete deployment/mirnode"; !strings.HasPrefix(commands[0], want) {
		t.Errorf("the restore begins with %q, want %q", commands[0], want)
	}
	var created []string
	for _, command := range commands {
		created = append(created, kindsAppliedBy(t, command)...)
	}
	if want := []string{"ConfigMap", "Service", "PersistentVolumeClaim", "Pod"}; !slices.Equal(created, want) {
		t.Errorf("until the restore has ended, the guide applies %q, want %q", created, want)
	}
}

// kindsAppliedBy returns the kinds of the objects that a `kubectl apply` creates.
func kindsAppliedBy(t *testing.T, command string) (kinds []string) {
	t.Helper()
	var objects []object
	var label, value string
	words := strings.Fields(command)
	for i, word := range words {
		switch word {
		case "-f":
			objects = append(objects, objectsIn(t, words[i+1])...)
		case "--selector":
			label, value, _ = strings.Cut(words[i+1], "=")
		}
	}
	for _, o := range objects {
		if o.Metadata.Labels[label] == value {
			kinds = append(kinds, o.Kind)
		}
	}
	return kinds
}
