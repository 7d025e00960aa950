package main

import (
	"debug/elf"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

// root is the top of the source tree.
var root = filepath.Join("..", "..")

func loadCompose(t *testing.T) *types.Project {
	t.Helper()
	return loadComposeFile(t, filepath.Join(root, "docker-compose.yml"))
}

// loadComposeFile reads a file like Docker: with its schema, and with anchors and merges resolved.
func loadComposeFile(t *testing.T, path string) *types.Project {
	t.Helper()
	files, err := loader.LoadConfigFiles(t.Context(), []string{path}, filepath.Dir(path))
	if err != nil {
		t.Fatal(err)
	}
	files.Environment = types.Mapping{"DOMAIN": "node.test"}
	project, err := loader.LoadWithContext(t.Context(), *files, func(o *loader.Options) { o.SetProjectName("mirnode", true) })
	if err != nil {
		t.Fatal(err)
	}
	return project
}

// TestComposeForOneNode sets a node up with the variables that the image and the file give it.
func TestComposeForOneNode(t *testing.T) {
	service := loadComposeFile(t, filepath.Join(root, "deploy", "node-compose.yml")).Services["node"]
	image, err := os.ReadFile(filepath.Join(root, "Dockerfile"))
	if err != nil {
		t.Fatal(err)
	}
	for _, variable := range regexp.MustCompile(`(MIR_\w+)=(\S+)`).FindAllStringSubmatch(string(image), -1) {
		t.Setenv(variable[1], variable[2])
	}
	volume := t.TempDir()
	for name, value := range service.Environment {
		t.Setenv(name, strings.Replace(*value, service.Volumes[0].Target, volume, 1))
	}
	code, _, said := runHere(t, "setup", "--dir", volume, "--domain", "node.test", "--acme", "--resolver",
		clustertest.ClosedAddress(t))
	if code != 0 {
		t.Fatalf("mir setup exits with %d: %s", code, said)
	}
	config, err := cli.ReadConfig(&cobra.Command{})
	if port := fmt.Sprint(":", service.Ports[0].Target); err != nil || !strings.HasSuffix(config.Listen, port) ||
		config.DataDir != filepath.Join(volume, "data") || config.TLS.ACME == "" {
		t.Errorf("the node listens on %s, keeps its data in %s and has %+v (%v)", config.Listen, config.DataDir, config.TLS, err)
	}
}

// Compose builds in parallel, and two builds that export one tag can fail with "already exists".
func TestComposeBuildsNoTagTwice(t *testing.T) {
	for _, file := range []string{"docker-compose.yml", "deploy/postgres-compose.yml"} {
		builders := map[string]string{}
		for name, s := range loadComposeFile(t, filepath.Join(root, file)).Services {
			if s.Build == nil || s.Image == "" {
				continue
			}
			if other, found := builders[s.Image]; found {
				t.Errorf("%s: both %s and %s build the tag %s, want at most one", file, other, name, s.Image)
			}
			builders[s.Image] = name
		}
	}
}

func TestComposeIsSafe(t *testing.T) {
	project := loadCompose(t)
	if got := strings.Join(project.ServiceNames(), " "); got != "names node1 node2 node3" {
		t.Fatalf("services %s", got)
	}
	for name, s := range project.Services {
		for fault, bad := range map[string]bool{
			"can write to its root":                !s.ReadOnly,
			"is privileged":                        s.Privileged,
			"keeps capabilities":                   !slices.Equal(s.CapDrop, []string{"ALL"}) || len(s.CapAdd) > 0,
			"can gain privileges":                  !slices.Contains(s.SecurityOpt, "no-new-privileges:true"),
			"runs as root, or as nobody certain":   !regexp.MustCompile(`^[1-9]\d*:[1-9]\d*$`).MatchString(s.User),
			"shares something with the host":       s.NetworkMode != "" || s.Pid != "" || s.Ipc != "" || s.UserNSMode != "" || len(s.Devices) > 0,
			"has no bound on processes or memory":  s.PidsLimit == 0 || s.MemLimit == 0,
			"has no temporary folder":              len(s.Tmpfs) == 0 || !strings.Contains(s.Tmpfs[0], "noexec"),
			"has no check of its health":           s.HealthCheck == nil || len(s.HealthCheck.Test) < 3 || s.HealthCheck.Test[0] != "CMD" || s.HealthCheck.Test[1] != "/mir",
			"is built elsewhere":                   s.Build == nil || s.Build.Context == "",
			"gets less time to stop than it takes": s.StopGracePeriod == nil || s.StopGracePeriod.String() < "30s",
		} {
			if bad {
				t.Errorf("the service %s %s, want a safe default", name, fault)
			}
		}
		for _, port := range s.Ports {
			if port.HostIP != "127.0.0.1" {
				t.Errorf("%s: port %s is open to other machines", name, port.Published)
			}
		}
		for _, v := range s.Volumes {
			if _, ours := project.Volumes[v.Source]; v.Type != types.VolumeTypeVolume || !ours {
				t.Errorf("%s: %s is no volume of the project's", name, v.Source)
			}
			if name != "names" && v.Target == "/identity" && !v.ReadOnly {
				t.Errorf("%s can change its own identity", name)
			}
		}
		if name != "names" && (len(s.Volumes) != 4 || s.DependsOn["names"].Condition != types.ServiceConditionHealthy) {
			t.Errorf("%s: volumes %v, after %v", name, s.Volumes, s.DependsOn)
		}
	}
}

// dockerfile returns the instructions of the Dockerfile, without comments.
func dockerfile(t *testing.T) []string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(root, "Dockerfile"))
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for line := range strings.Lines(string(data)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			lines = append(lines, line)
		}
	}
	return lines
}

func TestDockerfile(t *testing.T) {
	lines := dockerfile(t)
	last := 0
	for i, line := range lines {
		if strings.HasPrefix(line, "FROM ") {
			last = i
		}
	}
	final := strings.Join(lines[last:], "\n")
	if lines[last] != "FROM scratch" {
		t.Errorf("the image is made from %s", lines[last])
	}
	for _, want := range []string{"USER 65532:65532", `ENTRYPOINT ["/mir"]`, `CMD ["node"]`, "COPY --from=build /image/mir /mir"} {
		if !strings.Contains(final, "\n"+want) {
			t.Errorf("no %s in\n%s", want, final)
		}
	}
	if strings.Contains(final, "RUN ") || regexp.MustCompile(`(?m)^ADD |^COPY [^-]|--privileged|--mount=type=secret`).MatchString(final) {
		t.Errorf("the last stage does more than copy:\n%s", final)
	}
	// The image must contain every folder that a volume is mounted on, so that the volume gets the
	// right owner.
	folders := strings.Join(lines[:last], "\n")
	for name, s := range loadCompose(t).Services {
		for _, v := range s.Volumes {
			if !regexp.MustCompile(`/folders`+v.Target+`(\s|$)`).MatchString(folders) && !strings.Contains(folders, "/folders"+v.Target+"/") {
				t.Errorf("%s mounts %s, which the image lacks", name, v.Target)
			}
		}
	}
}

// TestImage builds the program like the Dockerfile, and runs it like docker-compose.yml.
func TestImage(t *testing.T) {
	testtier.Scenario(t)
	program := buildImage(t)
	t.Run("is static", func(t *testing.T) { // an image from scratch has no dynamic loader
		file, err := elf.Open(program)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		for _, p := range file.Progs {
			if p.Type == elf.PT_INTERP {
				t.Error("the program needs a loader")
			}
		}
	})
	t.Run("federates", func(t *testing.T) { composeRuns(t, program) })
}

// buildImage runs the Dockerfile's build command on the files that .dockerignore allows.
func buildImage(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := copyContext(filepath.Join(dir, "src")); err != nil {
		t.Fatal(err)
	}
	var commands []string
	for _, line := range dockerfile(t) {
		if command, found := strings.CutPrefix(line, "RUN "); found && strings.Contains(command, "go build") {
			commands = append(commands, command)
		}
	}
	if len(commands) != 1 || !strings.HasPrefix(commands[0], "CGO_ENABLED=0 ") {
		t.Fatalf("the program is built by %q", commands)
	}
	build := exec.CommandContext(t.Context(), "sh", "-c", strings.ReplaceAll(commands[0], "/image/", dir+"/"))
	build.Dir = filepath.Join(dir, "src")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(dir, "mir")
}

// copyContext copies the files that `docker build` would send.
func copyContext(to string) error {
	data, err := os.ReadFile(filepath.Join(root, ".dockerignore"))
	if err != nil {
		return err
	}
	var ignored []string
	for line := range strings.Lines(string(data)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			ignored = append(ignored, line)
		}
	}
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		for _, pattern := range ignored {
			subject := name
			if rest, deep := strings.CutPrefix(pattern, "**/"); deep {
				subject, pattern = entry.Name(), rest
			}
			if match, err := filepath.Match(pattern, subject); err != nil {
				return err
			} else if match && entry.IsDir() {
				return filepath.SkipDir
			} else if match {
				return nil
			}
		}
		target := filepath.Join(to, name)
		switch {
		case entry.IsDir():
			return os.MkdirAll(target, 0o700)
		case !entry.Type().IsRegular():
			return nil
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(target, data, 0o600)
	})
}
