package bench

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/drawing"
	"mirnode/internal/testkit/testtier"
)

func TestSigningAndLookingUpAPictureAreTimed(t *testing.T) {
	browser := testtier.Program(t, "chromium")
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "photo.jpg")
	if err := os.WriteFile(path, []byte(drawing.Photo(1, 720, 480).JPEG(90)), 0o600); err != nil {
		t.Fatal(err)
	}
	costs, err := pictureCosts(t.Context(), program, browser, path)
	if err != nil || len(costs) != len(pictureSteps) || runtime.GOOS == "linux" && slices.Contains(costs, 0) {
		t.Errorf("pictureCosts() = %v, %v, want a time for each of %q", costs, err, pictureSteps)
	}
}
