package clustertest

import (
	"runtime/debug"
	"slices"
	"testing"
)

func TestTheProgramIsBuiltWithTheFlagsOfItsTest(t *testing.T) {
	build := buildLike(&debug.BuildInfo{Settings: []debug.BuildSetting{
		{Key: "-race", Value: "true"}, {Key: "-tags", Value: "nomsgpack"},
	}}, "mir")
	want := []string{"go", "build", "-o", "mir", "-tags=nomsgpack", "mirnode/cmd/mir"}
	if !slices.Equal(build.Args, want) || build.Env != nil {
		t.Errorf("the build runs %q with %d variables of its own, want %q with none", build.Args, len(build.Env), want)
	}
}
