package mutants

import "context"

// BuildTests is Build for this package's test program.
func BuildTests(ctx context.Context, root, dir string, patches []Patch) (string, error) {
	return build(ctx, root, dir, patches, []string{"test", "-c", "-vet=off"}, "./conformance/mutants")
}
