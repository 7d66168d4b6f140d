//go:build extended

package userdocs

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

const readme = "README.md"

func readmeProgram(t *testing.T, released sources) sources {
	blocks := parsePage(readme, released[readme]).code("go")
	require.Len(t, blocks, 1)
	return sources{readme: blocks[0]}
}

var readmeAddress = regexp.MustCompile(`localhost:\d+`)

// withFreePorts replaces the ports of the README's program. The test of
// examples/hello listens on those, and may run at the same time.
func withFreePorts(t *testing.T, program string) string {
	var listeners []net.Listener // all stay open until the end, so that their ports differ
	for _, address := range readmeAddress.FindAllString(program, -1) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		listeners = append(listeners, l)
		program = strings.ReplaceAll(program, address, fmt.Sprint("localhost:", l.Addr().(*net.TCPAddr).Port))
	}
	for _, l := range listeners {
		require.NoError(t, l.Close())
	}
	return program
}

// runReadme builds the README's program with the checkout, and runs it.
func runReadme(t *testing.T, program string) (faults []string) {
	dir := t.TempDir()
	source := filepath.Join(dir, "main.go")
	executable := filepath.Join(dir, "main.exe")
	require.NoError(t, os.WriteFile(source, []byte(withFreePorts(t, program)), 0o600))
	runGo(t, "build", "-ldflags=-s -w", "-o", executable, source)

	// The program has no deadline, and would wait forever for a majority.
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var errs bytes.Buffer
	cmd := exec.CommandContext(ctx, executable)
	cmd.Dir = dir
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil || string(out) != "hello\n" {
		return []string{fmt.Sprintf("the README's program printed %q, expected hello (error: %v)\n%s", out, err, &errs)}
	}
	return nil
}

// exitsWith matches a command that states its exit code. Any other must succeed.
var exitsWith = regexp.MustCompile(`(?m)^(.*?)\s+#.*\bexits with (\d+).*$`)

// runScript runs the blocks of a page, in a directory with a copy of spec.
func runScript(t *testing.T, file, script string) (faults []string) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(dir, "spec"), os.DirFS(filepath.Join(root, "spec"))))
	script = strings.ReplaceAll(script, "\\\n", " ")
	script = exitsWith.ReplaceAllString(script, `code=0; $1 || code=$$?; [ $$code = $2 ]`)
	bash := exec.CommandContext(t.Context(), "bash", "-exc", script)
	bash.Dir = dir
	if out, err := bash.CombinedOutput(); err != nil {
		return []string{fmt.Sprintf("%s: %v:\n%s", file, err, out[max(0, len(out)-1500):])}
	}
	return nil
}

func TestScriptsWork(t *testing.T) {
	sample.Deep(t)
	released, _ := readTrees(t)
	bin := t.TempDir()
	runGo(t, "build", "-ldflags=-s -w", "-o", bin, "./cmd/tenet")
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	require.NotEmpty(t, runScript(t, "faulty", "tenet version --no-such-flag\ntenet version\n"))
	require.NotEmpty(t, runScript(t, "faulty", "tenet version # exits with 1\ntenet version\n"))

	var scripts []sources
	for _, p := range released.userPages() {
		var script string
		for _, code := range p.code("sh run") {
			script += "(\n" + code + ")\n" // a cd lasts until the end of its block
		}
		if script != "" {
			scripts = append(scripts, sources{p.path: script})
		}
	}
	require.True(t, slices.ContainsFunc(scripts, func(s sources) bool { return s[readme] != "" }))
	report(t, checkEdited(scripts, scriptEdits, func(s sources) (faults []string) {
		for file, script := range s {
			faults = append(faults, runScript(t, file, script)...)
		}
		return faults
	}))
}
