//go:build extended

package architecture

import (
	"go/ast"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// agreeTests has each replicated state machine, with the test that passes it to
// agreetest.Check, directly or as a part of another one.
var agreeTests = map[string]string{
	"examples/ledger.Ledger":    "examples/ledger/agree_test.go",
	"kv.State":                  "kv/client/agree_test.go",
	"kv/client.Service":         "kv/client/agree_test.go",
	"kv/server.onDisk":          "kv/server/agree_test.go",
	"kv/server.withMetadata":    "kv/server/agree_test.go",
	"kv/shard.State":            "kv/shard/client/agree_test.go",
	"kv/shard/client.replica":   "kv/shard/client/agree_test.go",
	"lock.Table":                "lock/agree_test.go",
	"lock/client.Service":       "lock/agree_service_test.go",
	"replicated.Value[T]":       "examples/counter/agree_test.go",
	"rsm.Replica":               "rsm/agree_test.go",
	"twopc/coordinator.replica": "twopc/coordinator/agree_test.go",
}

// withoutAgreeTest has the other types with such a Restore method, and the reasons.
var withoutAgreeTest = map[string]string{
	"bft/group.stateMachine":                      "it passes calls on to the user's application",
	"replicated/internal/database.recordingApp":   "it passes calls on to the user's application",
	"replicated/internal/guard.stateMachine":      "it passes calls on to the user's application",
	"replicated/internal/applier.poisoned":        "it has no state",
	"replicated/internal/backupfile.snapshotOnly": "it applies no commands",
	"compat/raft/internal/adapter.reader":         "it applies no commands",
	"rsm.batchApp":                                "it is a model in a proof",
	"rsm.plainApp":                                "it is a model in a proof",
	"rsm/replog/logtest.store":                    "it is test equipment",
}

// A state machine is recognized by its method Restore(io.Reader). So this misses one
// that only embeds another.
func TestEachStateMachineRunsAgreetest(t *testing.T) {
	listed := slices.Concat(slices.Collect(maps.Keys(agreeTests)), slices.Collect(maps.Keys(withoutAgreeTest)))
	assert.ElementsMatch(t, listed, restorers(t),
		"each type with Restore(io.Reader) needs a test that calls agreetest.Check, and a line in agreeTests")
	for name, test := range agreeTests {
		source, err := os.ReadFile(path.Join(root, test))
		require.NoError(t, err)
		checks := strings.Contains(string(source), "agreetest.Check(")
		assert.True(t, checks, "%s does not check %s", test, name)
	}
}

// restorers returns the types with a method Restore(io.Reader) in all modules,
// apart from those of benchmarks and of the project's own tests.
func restorers(t *testing.T) (names []string) {
	for _, moduleDir := range moduleDirs(t) {
		source, err := load(os.DirFS(path.Join(root, moduleDir)))
		require.NoError(t, err)
		for _, f := range source.source() {
			dir := path.Join(moduleDir, f.dir())
			if underAny(dir, "bench", "internal/harness", "internal/selftest") {
				continue
			}
			for _, declaration := range f.syntax.Decls {
				if method, ok := declaration.(*ast.FuncDecl); ok && isRestore(method) {
					receiver := types.ExprString(method.Recv.List[0].Type)
					names = append(names, dir+"."+strings.TrimPrefix(receiver, "*"))
				}
			}
		}
	}
	return names
}

func isRestore(f *ast.FuncDecl) bool {
	parameters := f.Type.Params.List
	if f.Recv == nil || f.Name.Name != "Restore" || len(parameters) != 1 {
		return false
	}
	return types.ExprString(parameters[0].Type) == "io.Reader"
}

// moduleDirs returns the directories that have a go.mod.
func moduleDirs(t *testing.T) (dirs []string) {
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		if entry.IsDir() && (isHidden || entry.Name() == "testdata") {
			return fs.SkipDir
		}
		if entry.Name() == "go.mod" {
			dirs = append(dirs, path.Dir(name))
		}
		return nil
	})
	require.NoError(t, err)
	return dirs
}
