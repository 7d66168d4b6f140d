package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof/replay"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

// replayed makes the call of a counterexample in compiled code, and describes it.
func replayed(ctx context.Context, source symbolic.Source, call *symbolic.Call) (string, error) {
	files := map[string][]byte{
		filepath.Join(source.Dir, source.Package, "replay_generated.go"): replayFunction(call),
		filepath.Join(source.Dir, replayCommand, "main.go"):              fmt.Appendf(nil, replayMain, call.Package.Path()),
	}
	maps.Copy(files, source.Overlay)
	input, err := json.Marshal(call.Before)
	if err != nil {
		return "", err
	}
	output, err := goRun(ctx, source.Dir, replayCommand, files, input)
	if err != nil {
		return "", err
	}
	var outcome replay.Outcome
	if err := json.Unmarshal(output, &outcome); err != nil {
		return "", err
	}
	return describe(call, outcome), nil
}

// replayCommand exists only in the overlay.
const replayCommand = "./internal/proof/replay/generated"

const replayMain = `package main

import proved %q

func main() {
	if err := proved.ReplayCounterexample(); err != nil {
		panic(err)
	}
}
`

// replayFunction returns a file of the package, where unexported names are visible.
func replayFunction(call *symbolic.Call) []byte {
	imports := []string{"reflect", "github.com/tenet-go/tenet/internal/proof/replay"}
	qualifier := func(p *types.Package) string {
		if p == call.Package {
			return ""
		}
		imports = append(imports, p.Path())
		return fmt.Sprint("import", len(imports)-1)
	}
	var list, text strings.Builder
	for _, t := range call.Types {
		fmt.Fprintf(&list, "import0.TypeFor[%s](), ", types.TypeString(t, qualifier))
	}
	fmt.Fprintf(&text, "package %s\n", call.Package.Name())
	for i, path := range imports {
		fmt.Fprintf(&text, "import import%d %q\n", i, path)
	}
	fmt.Fprintf(&text, "func ReplayCounterexample() error { return import1.Main(%s, []import0.Type{%s}...) }\n", call.Function, &list)
	return []byte(text.String())
}

// goRun runs a command of the root module with an overlay, and returns its output.
func goRun(ctx context.Context, root, command string, files map[string][]byte, input []byte) ([]byte, error) {
	dir, err := os.MkdirTemp("", "verifier")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary directory
	replace := map[string]string{}
	for name, text := range files {
		replace[name] = filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
		if err := os.WriteFile(replace[name], text, 0o600); err != nil {
			return nil, err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "overlay.json"), overlay, 0o600); err != nil {
		return nil, err
	}
	var complaint bytes.Buffer
	run := exec.CommandContext(ctx, "go", "run", "-overlay", filepath.Join(dir, "overlay.json"), command)
	run.Dir, run.Env, run.Stdin, run.Stderr = root, append(os.Environ(), "GOWORK=off"), bytes.NewReader(input), &complaint
	output, err := run.Output()
	if err != nil {
		return nil, fmt.Errorf("go run: %w: %s", err, bytes.TrimSpace(complaint.Bytes()))
	}
	return output, nil
}

func describe(call *symbolic.Call, outcome replay.Outcome) string {
	text := "  replayed on the compiled " + call.Function + ", which"
	if outcome.Panic != "" {
		return text + " panics: " + outcome.Panic
	}
	same := func(a, b *replay.Value) bool { return a.String() == b.String() }
	switch {
	case call.After == nil:
		text += " ends with"
	case slices.EqualFunc(call.After, outcome.After, same):
		text += " ends as the solver predicts, with"
	default:
		text += " does not end as the solver predicts (an invariant or a contract leaves more open, or the example is incomplete), but with"
	}
	for i, v := range outcome.After {
		if i >= len(call.Names) {
			text += fmt.Sprintf("\n    the result %v", v)
		} else if !same(v, call.Before[i]) {
			text += fmt.Sprintf("\n    %s = %v", call.Names[i], v)
		}
	}
	if strings.HasSuffix(text, "with") {
		text += " no change"
	}
	return text
}
