//go:build extended

package docs

import (
	"go/ast"
	"go/doc"
	"go/doc/comment"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// startCalls has the packages whose comment begins with an example, and the call
// with which that example must start the service.
var startCalls = map[string]string{
	"balance":           "balance.New",
	"benor":             "group.Start",
	"bft":               "group.Start",
	"counter":           "tenet.StartCounter",
	"detector":          "gossip.Start",
	"kv":                "tenet.StartKV",
	"kv/causal":         "tenet.StartCausal",
	"kv/eventual":       "tenet.StartEventual",
	"kv/shard":          "client.Start",
	"linearizability":   "linearizability.Check",
	"lock":              "tenet.StartLocks",
	"multipaxos":        "replicated.Start",
	"paxos":             "tenet.StartRegister",
	"raft":              "replicated.Start",
	"recovery":          "recovery.Start",
	"replicated":        "replicated.Start",
	"scale":             "scale.New",
	"twopc":             "coordinator.Open",
	"twopc/paxoscommit": "tenet.StartCommit",
}

var (
	// errorCheck matches the statements that an excerpt may omit without a mark.
	errorCheck = regexp.MustCompile(`(?m)^\t+if err != nil \{\n(?:.*\n){1,2}?\t+\}\n`)
	// importBlock matches the import declaration that begins an excerpt.
	importBlock = regexp.MustCompile(`^import (?:\([^)]*\)|.*)\n`)
)

// example is an Example function that go test runs.
type example struct {
	name    string
	file    string
	imports map[string]string // paths by name
	body    string            // tokens, without error checks
}

// imports returns the paths of the Tenet packages that a file imports, by name.
func imports(t *testing.T, file *ast.File) map[string]string {
	paths := map[string]string{}
	for _, spec := range file.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		require.NoError(t, err)
		if !strings.HasPrefix(imported, "github.com/tenet-go/tenet") {
			continue
		}
		name := path.Base(imported)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		paths[name] = imported
	}
	return paths
}

// runnableExamples returns the Example functions of a test file that have an
// Output. The others are only compiled.
func runnableExamples(t *testing.T, name, source string) (all []example) {
	file := parseGo(t, "example_test.go", source)
	for _, e := range doc.Examples(file) {
		if e.Output == "" {
			continue
		}
		code := source[e.Code.Pos()-file.FileStart : e.Code.End()-file.FileStart]
		body := tokens(errorCheck.ReplaceAllString(code, ""))
		all = append(all, example{"Example" + e.Name, name, imports(t, file), body})
	}
	return all
}

// isExcerpt reports whether code is part of one of the examples, and imports
// exactly the Tenet packages that it uses, as that example does.
func isExcerpt(t *testing.T, code string, examples []example) bool {
	declaration := importBlock.FindString(code)
	declared := imports(t, parseGo(t, "excerpt.go", "package p\n"+declaration))
	parts := omission.Split(strings.TrimPrefix(code, declaration), -1)
	for i := range parts {
		parts[i] = tokens(parts[i])
	}
	all := strings.Join(parts, "")
	return slices.ContainsFunc(examples, func(e example) bool {
		used := maps.Clone(e.imports)
		maps.DeleteFunc(used, func(name, _ string) bool { return !strings.Contains(all, tokens(name+".")) })
		return maps.Equal(used, declared) && containsInOrder(e.body, parts)
	})
}

// firstExample returns the first code block of a comment, or "" if anything but
// two paragraphs comes before it.
func firstExample(text string) string {
	for i, block := range new(comment.Parser).Parse(text).Content {
		if code, ok := block.(*comment.Code); ok {
			return code.Text
		}
		if _, ok := block.(*comment.Paragraph); !ok || i >= 2 {
			break
		}
	}
	return ""
}

func TestProtocolsBeginWithARunnableExample(t *testing.T) {
	var examples []example
	for name, source := range files(t, "_test.go") {
		if strings.Contains(source, "\nfunc Example") {
			examples = append(examples, runnableExamples(t, name, source)...)
		}
	}
	comments := packageComments(t)
	for dir, start := range startCalls {
		code := firstExample(comments[dir])
		assert.Contains(t, tokens(code), tokens(start), "%s: begin with an example that calls %s", dir, start)
		at := slices.IndexFunc(examples, func(e example) bool { return isExcerpt(t, code, []example{e}) })
		if !assert.GreaterOrEqual(t, at, 0, "%s: no Example with an Output has this code and these imports:\n%s", dir, code) {
			continue
		}
		link := "[" + examples[at].name + "]: " + repository + examples[at].file
		isLinked := strings.Contains(comments[dir], link)
		assert.True(t, isLinked, "%s: link to the complete program with %s", dir, link)
	}
}

func TestFaultyExcerptsAreNoticed(t *testing.T) {
	examples := runnableExamples(t, "example_test.go", `package p_test

import "github.com/tenet-go/tenet/kv"

func Example() {
	err := kv.Start()
	if err != nil {
		panic(err)
	}
	use()
	stop()
	// Output: ok
}

func Example_withoutOutput() { kv.Other() }
`)
	const kv = "import \"github.com/tenet-go/tenet/kv\"\n"
	require.True(t, isExcerpt(t, kv+"err := kv.Start()\nuse()", examples))
	require.True(t, isExcerpt(t, kv+"err := kv.Start()\n// ...\nstop()", examples))
	for fault, code := range map[string]string{
		"a skipped step":      kv + "err := kv.Start()\nstop()",
		"no Output":           kv + "kv.Other()",
		"no import":           "err := kv.Start()",
		"an incorrect import": "import \"github.com/tenet-go/tenet/other/kv\"\nerr := kv.Start()",
	} {
		assert.False(t, isExcerpt(t, code, examples), fault)
	}
}
