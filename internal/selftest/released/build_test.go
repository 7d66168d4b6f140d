//go:build extended

package released

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const modulePath = "github.com/tenet-go/tenet"

// A tree is the source code of a release or of the checkout.
type tree struct {
	name, dir           string
	currentDependencies []string // as in release
}

// cacheDir has the releases' files and programs.
func cacheDir() string { return filepath.Join(must(os.UserCacheDir()), "tenet") }

var checkout = tree{name: "current", dir: must(filepath.Abs("../../.."))}

// export returns the files of the released commit. Their path is stable, so
// that the build cache applies.
func (r release) export(t *testing.T) tree {
	git := exec.Command("git", "-C", checkout.dir, "archive", "--format=zip", "-0", r.commit)
	git.Stderr = t.Output()
	archive, err := git.Output()
	require.NoError(t, err, "cannot export commit %s: install git and use a full clone (git fetch --unshallow)", r.commit)
	dir := filepath.Join(cacheDir(), r.commit)
	files := must(zip.NewReader(bytes.NewReader(archive), int64(len(archive))))
	if _, err := os.Stat(dir); err != nil {
		require.NoError(t, os.MkdirAll(filepath.Dir(dir), 0o755))
		unfinished := must(os.MkdirTemp(filepath.Dir(dir), "export"))
		require.NoError(t, os.CopyFS(unfinished, files))
		if err := os.Rename(unfinished, dir); err != nil { // a concurrent run was first
			require.NoError(t, os.RemoveAll(unfinished))
		}
	}
	for _, f := range files.File {
		if !f.FileInfo().IsDir() {
			cached, err := os.ReadFile(filepath.Join(dir, f.Name))
			require.True(t, err == nil && bytes.Equal(cached, must(fs.ReadFile(files, f.Name))), "%s differs from the released file: remove %s", f.Name, dir)
		}
	}
	return tree{r.name, dir, r.currentDependencies}
}

// A program is an executable, with the name of the tree that it was built from.
type program struct{ version, path string }

// A target is the source of a program.
type target struct {
	module string // from the root of the repository
	pkg    string // a main package of the module, or else
	files  string // of testdata/programs, without ".go" and separated by spaces
}

// args returns the arguments for go build.
func (p target) args() []string {
	if p.files == "" {
		return []string{p.pkg}
	}
	dir := filepath.Join(checkout.dir, "internal", "selftest", "released", "testdata", "programs")
	var paths []string
	for name := range strings.FieldsSeq(p.files) {
		paths = append(paths, filepath.Join(dir, name+".go"))
	}
	return paths
}

// program returns a program of the release from the cache, and builds it if it
// is missing. Go's build cache is not enough: it keeps no linked programs, and
// needs the exported files to find its entries.
func (r release) program(t *testing.T, p target) program {
	path := filepath.Join(cacheDir(), "programs", fmt.Sprintf("%s-%x.exe", r.name, r.fingerprint(t, p)))
	if _, err := os.Stat(path); err == nil {
		return program{r.name, path}
	}
	built := r.export(t).build(t, p)
	// The rename keeps a concurrent or later run from finding a partial file.
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	unfinished := filepath.Join(must(os.MkdirTemp(filepath.Dir(path), "build")), "program.exe")
	require.NoError(t, os.WriteFile(unfinished, must(os.ReadFile(built.path)), 0o755))
	require.NoError(t, os.Rename(unfinished, path))
	require.NoError(t, os.Remove(filepath.Dir(unfinished)))
	return program{r.name, path}
}

// fingerprint is a hash of the inputs of a release's program.
func (r release) fingerprint(t *testing.T, p target) []byte {
	toolchain, err := exec.Command("go", "env", "GOVERSION", "GOOS", "GOARCH", "GOFLAGS", "GOEXPERIMENT", "CGO_ENABLED").Output()
	require.NoError(t, err)
	hash := sha256.New()
	fmt.Fprintf(hash, "%q %q %q %q\n", r.commit, p, buildFlags, toolchain)
	var fromCheckout []string
	if p.files != "" {
		fromCheckout = p.args()
	}
	if slices.Contains(r.currentDependencies, p.module) {
		fromCheckout = append(fromCheckout, filepath.Join(checkout.dir, p.module, "go.mod"))
	}
	for _, file := range fromCheckout {
		fmt.Fprintf(hash, "%q\n", must(os.ReadFile(file)))
	}
	return hash.Sum(nil)[:12]
}

func (s tree) build(t *testing.T, p target) program {
	return s.compile(t, p.module, "build", p.args()...)
}

// compile runs go build or go test -c in a module, and checks that the program
// has this tree's root module.
func (s tree) compile(t *testing.T, module, verb string, args ...string) program {
	hostDir := strings.TrimSpace(s.runGo(t, module, "list", "-f", "{{.Dir}}", modulePath+"/host"))
	isOwn := os.SameFile(must(os.Stat(hostDir)), must(os.Stat(filepath.Join(s.dir, "host"))))
	require.True(t, isOwn, "%v would be compiled with %s, which is not in %s", args, hostDir, s.dir)
	return program{s.name, s.goCommand(t, module, verb, args...)}
}

// buildFlags change only the link step, so the programs share compiled packages
// with ordinary builds. With -trimpath in GOFLAGS, the releases and the checkout
// also share the packages that have not changed.
var buildFlags = []string{"-buildvcs=false", "-ldflags=-s -w"}

// goCommand returns the path of the executable that the go command has built.
func (s tree) goCommand(t *testing.T, module, verb string, args ...string) string {
	output := filepath.Join(t.TempDir(), "program.exe")
	s.runGo(t, module, verb, slices.Concat([]string{"-o", output}, buildFlags, args)...)
	return output
}

// runGo runs the go command in a module, and returns its standard output.
func (s tree) runGo(t *testing.T, module, verb string, args ...string) string {
	flags := []string{verb}
	if module != "." {
		flags = append(flags, "-mod=mod", "-modfile", s.modfile(t, module))
	}
	cmd := exec.Command("go", append(flags, args...)...)
	cmd.Dir = filepath.Join(s.dir, module)
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	require.NoError(t, err, "go %s %v in %s: %s", verb, args, cmd.Dir, out)
	return string(out)
}

// modfile returns a go.mod for a nested module, in which the tree replaces the
// pinned root module.
func (s tree) modfile(t *testing.T, module string) string {
	read := func(from tree, name string) []byte { return must(os.ReadFile(filepath.Join(from.dir, module, name))) }
	requirements := read(s, "go.mod")
	if slices.Contains(s.currentDependencies, module) {
		requirements = read(checkout, "go.mod")
	}
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), fmt.Appendf(requirements, "replace %s => %q\n", modulePath, s.dir), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.sum"), append(read(s, "go.sum"), read(checkout, "go.sum")...), 0o644))
	return filepath.Join(dir, "go.mod")
}
