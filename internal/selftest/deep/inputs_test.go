//go:build extended

package main

import (
	"maps"
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
)

// smallTree returns a checkout in which some files have other contents.
func smallTree(edits map[string][]byte) *tree {
	content := map[string][]byte{
		"go.mod":               nil,
		"app/app.go":           []byte(`package app; import "` + modulePath + `/lib"`),
		"app/app_test.go":      []byte(`package app; import "` + modulePath + `/aid"; const line, page = "check ../spec/a/MC.cfg", "USAGE.md"`),
		"app/census.go":        []byte(`package app; const prefix, one = "` + modulePath + `/", "` + modulePath + `/other"`),
		"lib/lib.go":           []byte("package lib\n//go:embed *.css\nvar style string // \"" + modulePath + "/other\""),
		"lib/lib_test.go":      []byte(`package lib; import "` + modulePath + `/other"`),
		"spec/a/MC.tla":        []byte("EXTENDS Naturals,\n  Base"),
		"spec/a/Base.tla":      []byte("L == INSTANCE Log WITH x <- y"),
		"spec/a/MCSibling.tla": []byte("EXTENDS Base"),
	}
	maps.Copy(content, edits)
	return newTree("", content)
}

// A file changes the hash exactly if its change selects the check.
func TestWhatACheckDependsOn(t *testing.T) {
	c := check{name: "full/app", inputs: []input{tests("app")}}
	before := newGraph(smallTree(nil)).hash(&c)
	for file, want := range map[string]bool{
		"app/app.go": true, "app/new_test.go": true, "app/testdata/x/y": true, "app/App.tla": true,
		"lib/new.go": true, "lib/page.css": true, "aid/aid.go": true, "go.mod": true, "go.sum": true,
		"spec/a/MC.cfg": true, "spec/a/Base.tla": true, "spec/abstract/Log.tla": true, "app/USAGE.md": true,

		"lib/lib_test.go": false, "lib/testdata/x.go": false, "lib/page.js": false, "app/sub/sub.go": false,
		"other/other.go": false, "other/go.mod": false, "spec/a/MCSibling.tla": false,
		"root.go": false, "app/README.md": false, resultsFile: false,
	} {
		d := newTier(smallTree(map[string][]byte{file: []byte("edited")}), []check{c}, nil)
		require.Equal(t, want, d.hashes[c.name] != before, file)
		require.Equal(t, want, len(d.affected(d.checks, []string{file})) == 1, file)
	}
	for _, other := range []check{{command: "x"}, {expect: "x"}, {parameters: "x"}} {
		other.inputs = c.inputs
		require.NotEqual(t, before, newGraph(smallTree(nil)).hash(&other))
	}
}

func TestTheInputsOfACoreEndAtTheNodes(t *testing.T) {
	g := newGraph(smallTree(map[string][]byte{
		"app/evidence.go":    []byte(`package app; import "` + modulePath + `/app/processes"`),
		"app/processes/p.go": []byte(`package processes; import "` + modulePath + `/other"`),
		"other/other.go":     nil,
	}))
	whole := g.filesOf(&check{inputs: []input{code("app")}})
	require.Subset(t, whole, []string{"lib/lib.go", "app/processes/p.go", "other/other.go"})

	core := g.filesOf(&check{inputs: []input{code("app")}, coreOnly: true})
	require.Contains(t, core, "lib/lib.go")
	require.NotContains(t, core, "app/processes/p.go")
	require.NotContains(t, core, "other/other.go")
}

// Model checks and proofs take hours, and would never be current if the runtime
// or a service were among their inputs.
func TestTheRuntimeSelectsNoModelCheck(t *testing.T) {
	d := ours(t)
	changed := []string{
		"host/internal/loop/loop.go", "replicated/client.go", "counter/named/group/group.go", "lock/client/doc.go",
		"internal/harness/contract/census.go", "linearizability/format/read.go", "service.go",
	}
	for _, file := range changed {
		require.FileExists(t, path.Join(root, file))
	}
	selected := names(keep(d.affected(d.checks, changed), func(c *check) bool { return c.schedule != inTurn }))
	require.Contains(t, selected, "processes/raft")
	for _, name := range selected {
		require.NotRegexp(t, `^(model|large|engine|proof|rules|schedules)/|^tlc/\w+/|^gate/(prove|code)`, name)
	}
}

func TestWhatAChangeSelects(t *testing.T) {
	d := ours(t)
	for _, c := range []struct{ file, selects, leaves string }{
		{"host/internal/loop/loop.go", "cluster/replicated processes/raft race/kv/server", "tlc/raft/MCWindow engine/raft/MCWindow long/histories"},
		{"counter/named/group/group.go", "cluster/counters full/cmd/tenet", "processes/raft race/replicated/otel"},
		{"counter/counter.go", "model/counter/MCAway syntax/counter cluster/counter", "model/raft/MCTerms"},
		{"bft/group/client.go", "simulation/bft processes/bft", "rules/bft"},
		{"kv/server/members.go", "peers/bench/kv race/kv/server", "cluster/kv"},
		{"raft/commit.go", "rules/raft syntax/raft cluster/kv model/raft/MCTwoLeadersCrash gate/code/proof/raft", "schedules/twopc"},
		{"bft/voting.go", "rules/bft cluster/bft syntax/bft", "rules/raft"},
		{"kv/shard/handoff.go", "rules/handoff cluster/placement", "rules/raft"},
		{"spec/raft/Raft.tla", "tlc/raft/MCWindow engine/raft/MCWindow rules/raft", "engine/twopc/MCLiveness rules/twopc"},
		{"spec/raft/MCWindow.cfg", "tlc/raft/MCWindow engine/raft/MCWindow", "tlc/raft/MCRemove engine/raft/MCRemove"},
		{"tla/eval/effect.go", "engine/raft/MCWindow", "tlc/raft/MCWindow"},
		{"raft/rafttest/testdata/bugs/new.patch", "full/mutants", "rules/raft"},
	} {
		selected := names(d.affected(d.checks, []string{c.file}))
		for name := range strings.FieldsSeq(c.selects) {
			require.Contains(t, selected, name, c.file)
		}
		for name := range strings.FieldsSeq(c.leaves) {
			require.NotContains(t, selected, named(t, d.checks, name).name, c.file)
		}
	}
}

func TestInputsIncludeWhatGoCompiles(t *testing.T) {
	sample.Deep(t)
	const format = `{{range .GoFiles}}{{$.ImportPath}}/{{.}};{{end}}{{range .EmbedFiles}}{{$.ImportPath}}/{{.}};{{end}}`
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", format, "./cmd/tenet")
	list.Dir = root
	output, err := list.Output()
	require.NoError(t, err)
	var compiled []string
	for name := range strings.FieldsSeq(strings.ReplaceAll(string(output), ";", " ")) {
		if file, own := strings.CutPrefix(name, modulePath+"/"); own && !strings.HasPrefix(file, "spec/") {
			compiled = append(compiled, file)
		}
	}
	require.Contains(t, compiled, "host/internal/loop/loop.go")
	require.Subset(t, ours(t).filesOf(&check{inputs: []input{code("cmd/tenet")}}), compiled)
}

func TestInputsIncludeTheModulesThatAModelLoads(t *testing.T) {
	sample.Deep(t)
	listed, err := models.Read(os.DirFS(path.Join(root, "spec")))
	require.NoError(t, err)
	for _, m := range listed {
		spec, err := tla.LoadModule(checkout, "spec/"+m.Name+".tla", "spec/abstract")
		require.NoError(t, err)
		inputs := ours(t).filesOf(&check{inputs: modelInputs(m)})
		for _, module := range spec.Modules {
			if !module.Standard {
				require.Contains(t, inputs, module.Syntax.File, m.Name)
			}
		}
	}
}
