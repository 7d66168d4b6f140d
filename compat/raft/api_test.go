package raft_test

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metrics "github.com/hashicorp/go-metrics/compat"
	hashicorp "github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

// exports describes the exported names of a package.
type exports struct {
	// kinds has the keyword of each declaration, and the signature of a function.
	kinds map[string]string
	// values has the right-hand side of each type, constant and variable.
	values map[string]string
}

func exportsOf(t *testing.T, path string) exports {
	t.Helper()
	listed, err := exec.CommandContext(t.Context(), "go", "list", "-json=Dir,GoFiles", path).Output()
	require.NoError(t, err)
	var pkg build.Package
	require.NoError(t, json.Unmarshal(listed, &pkg))
	e := exports{kinds: map[string]string{}, values: map[string]string{}}
	for _, name := range pkg.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(pkg.Dir, name), nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for _, declaration := range file.Decls {
			e.add(declaration)
		}
	}
	maps.DeleteFunc(e.kinds, func(name, _ string) bool { return !ast.IsExported(name) })
	return e
}

func (e exports) add(declaration ast.Decl) {
	switch d := declaration.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			e.kinds[d.Name.Name] = fmt.Sprint("func", typesOf(d.Type.Params), typesOf(d.Type.Results))
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			e.addSpec(d.Tok.String(), spec)
		}
	}
}

func (e exports) addSpec(keyword string, spec ast.Spec) {
	switch s := spec.(type) {
	case *ast.TypeSpec:
		e.kinds[s.Name.Name] = keyword
		if s.Assign.IsValid() {
			e.values[s.Name.Name] = types.ExprString(s.Type)
		}
	case *ast.ValueSpec:
		for i, name := range s.Names {
			e.kinds[name.Name] = keyword
			if i < len(s.Values) {
				e.values[name.Name] = types.ExprString(s.Values[i])
			}
		}
	}
}

func typesOf(fields *ast.FieldList) []string {
	if fields == nil {
		return nil
	}
	var list []string
	for _, field := range fields.List {
		list = append(list, slices.Repeat([]string{types.ExprString(field.Type)}, max(1, len(field.Names)))...)
	}
	return list
}

func TestExportedNamesAreThoseOfHashicorp(t *testing.T) {
	want := exportsOf(t, "github.com/hashicorp/raft")
	got := exportsOf(t, "github.com/tenet-go/tenet/compat/raft")
	require.Contains(t, want.kinds, "NewRaft")
	maps.DeleteFunc(got.kinds, func(name, _ string) bool { return strings.Contains(name, "Adapter") }) // the export
	require.Equal(t, want.kinds, got.kinds)

	// These types mention *Raft, so they cannot be aliases.
	own := []string{"Raft", "Observer", "Observation", "FilterFn"}
	for name, kind := range got.kinds {
		if !strings.HasPrefix(kind, "func") && !slices.Contains(own, name) {
			assert.Equal(t, "hashicorp."+name, got.values[name])
		}
	}
}

// membersOf describes the exported methods and fields of a pointer to a struct. Both
// packages have the name raft, so equal signatures have equal texts.
func membersOf(pointer reflect.Type) map[string]string {
	members := map[string]string{}
	for method := range pointer.Methods() {
		members[method.Name] = method.Type.String()
	}
	for _, field := range reflect.VisibleFields(pointer.Elem()) {
		if field.IsExported() {
			members[field.Name] = field.Type.String()
		}
	}
	return members
}

func TestMethodsAndFieldsAreThoseOfHashicorp(t *testing.T) {
	for want, got := range map[reflect.Type]reflect.Type{
		reflect.TypeFor[*hashicorp.Raft]():           reflect.TypeFor[*raft.Raft](),
		reflect.TypeFor[*hashicorp.Observer]():       reflect.TypeFor[*raft.Observer](),
		reflect.TypeFor[*hashicorp.Observation]():    reflect.TypeFor[*raft.Observation](),
		reflect.TypeOf(hashicorp.MakeCluster).Out(0): reflect.TypeOf(raft.MakeCluster).Out(0),
	} {
		require.NotEmpty(t, membersOf(want))
		assert.Equal(t, membersOf(want), membersOf(got), "%v", want)
	}
}

// recordMetrics makes a sink in memory the global one, until the test ends. Runtime
// metrics and an interval would need goroutines.
func recordMetrics(t *testing.T) *metrics.InmemSink {
	t.Helper()
	config := &metrics.Config{FilterDefault: true, TimerGranularity: time.Millisecond}
	const century = 100 * 365 * 24 * time.Hour
	sink := metrics.NewInmemSink(century, century)
	_, err := metrics.NewGlobal(config, sink)
	require.NoError(t, err)
	t.Cleanup(func() {
		_, err := metrics.NewGlobal(config, new(metrics.BlackholeSink))
		assert.NoError(t, err)
	})
	return sink
}

// metricsOf returns the kinds, names and labels of the metrics in a busy cluster.
func metricsOf(t *testing.T, library library) []string {
	t.Helper()
	var names []string
	run(t, func(c *cluster) {
		sink := recordMetrics(t)
		c.library = library
		leader, followers := c.found(3)
		c.stop(followers[0])
		c.write(leader, "a", "b", "c", "d")
		c.must(leader.Barrier(0))
		c.must(leader.Snapshot())
		c.start(followers[0])
		require.NoError(c, c.settle().Restore(backup(1, "x")))
		c.isolate(c.settle(), true)
		c.write(c.settle(), "y")
		c.stop(c.servers...)

		peers := strings.NewReplacer(".a;", ".ID;", ".b;", ".ID;", ".c;", ".ID;", "=a;", "=ID;", "=b;", "=ID;", "=c;", "=ID;")
		add := func(kind string, keys []string) {
			for _, key := range keys {
				names = append(names, kind+" "+strings.TrimSuffix(peers.Replace(key+";"), ";"))
			}
		}
		for _, interval := range sink.Data() {
			add("gauge", slices.Collect(maps.Keys(interval.Gauges)))
			add("counter", slices.Collect(maps.Keys(interval.Counters)))
			add("sample", slices.Collect(maps.Keys(interval.Samples)))
		}
	})
	slices.Sort(names)
	return slices.Compact(names)
}

func TestMetricsAreThoseOfHashicorp(t *testing.T) {
	// These time the queue before the FSM. Here the FSM reads from the log store.
	absent := []string{"sample raft.fsm.enqueue", "sample raft.rpc.appendEntries.processLogs"}
	// hashicorp/raft has this one only on a transport with a heartbeat handler.
	want := append(metricsOf(t, theirs), "sample raft.rpc.processHeartbeat")
	require.ElementsMatch(t, want, append(metricsOf(t, ours), absent...))
}

func TestMetricsShowAStuckFSMAndAnOldLog(t *testing.T) {
	run(t, func(c *cluster) {
		leader, _ := c.found(1)
		leader.fsm.stall.close()
		leader.Apply([]byte("a"), 0)
		pass(time.Minute)
		sink := recordMetrics(t)
		pass(10 * time.Second)
		data := sink.Data()[0]
		assert.InDelta(c, 1, data.Samples["raft.thread.fsm.saturation"].Min, 0.01)
		assert.InDelta(c, 0, data.Samples["raft.thread.main.saturation"].Max, 0.01)
		assert.InDelta(c, 65_000, data.Gauges["raft.leader.oldestLogAge"].Value, 5_000)
	})
}

// wrapper is middleware, for which the test cluster exists.
type wrapper struct{ raft.FSM }

func (w wrapper) Underlying() raft.FSM { return w.FSM }

func TestMakeCluster(t *testing.T) {
	for name, opts := range map[string]*raft.MakeClusterOpts{
		"plain":          {},
		"configurations": {ConfigStoreFSM: true, MonotonicLogs: true},
		"middleware":     {MakeFSMFunc: func() raft.FSM { return wrapper{new(raft.MockFSM)} }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				opts.Peers = 3
				opts.Bootstrap = true
				c := raft.MakeClusterCustom(t, opts)
				defer c.Close()
				first := c.Leader()
				require.Len(t, c.Followers(), 2)
				require.NotEqual(t, -1, c.IndexOf(first))
				address, _ := first.LeaderWithID()
				c.EnsureLeader(t, address)

				f := first.Apply([]byte("a"), 0)
				require.NoError(t, f.Error())
				require.Equal(t, 1, f.Response())
				c.WaitForReplication(1)

				c.Disconnect(address)
				second := c.Leader()
				require.NotSame(t, first, second)
				require.NoError(t, second.Apply([]byte("b"), 0).Error())
				c.FullyConnect()
				c.EnsureSame(t)
				c.EnsureSamePeers(t)
				c.WaitForReplication(2)
			})
		})
	}
}

// A MockSnapshot closes its sink itself, and a MockFSM its source.
func TestMakeClusterMovesMockSnapshots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		from := raft.MakeCluster(1, t, nil)
		defer from.Close()
		require.NoError(t, from.Leader().Apply([]byte("a"), 0).Error())
		meta, source, err := from.Leader().Snapshot().Open()
		require.NoError(t, err)
		defer func() { require.NoError(t, source.Close()) }()

		to := raft.MakeCluster(2, t, nil)
		defer to.Close()
		require.NoError(t, to.Leader().Restore(meta, source, 0))
		empty := raft.MakeClusterNoBootstrap(1, t, nil)
		to.Merge(empty)
		to.WaitForFollowers(2)
		to.Merge(from)
		require.Len(t, to.GetInState(raft.Leader), 2)
		from.WaitForReplication(1)
	})
}
