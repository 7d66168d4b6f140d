package linearizability

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

func namedModel(t *testing.T, name string) model.Model {
	t.Helper()
	m, err := model.New(name, model.Options{})
	require.NoError(t, err)
	return m
}

// openEdited reads a file of testdata/cases, with pairs of texts replaced.
func openEdited(t *testing.T, name string, edits ...string) (*history.History, error) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "cases", name))
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(strings.NewReplacer(edits...).Replace(string(text))), 0o600))
	h, _, err := format.Open(t.Context(), path, format.Options{})
	return h, err
}

var onlyRevisions = Options{Engines: []string{"revisions"}, NoExplanation: true}

func TestEtcdCases(t *testing.T) {
	const noVersion, outage = "etcd-no-version.json", "etcd-outage.json"
	oldRead := func(value string) []string {
		return []string{`"Return":955}`, `"Return":955}
{"ClientId":0,"Call":960,"Return":961,"Input":{"Type":"range","Range":{"Start":"k","Revision":5}},
"Output":{"Revision":9,"Range":{"Count":1,"KVs":[{"Key":"k","ModRevision":2,"Version":1,"Value":{"Value":"` + value + `"}}]}}}`}
	}
	for name, c := range map[string]struct {
		file  string
		edits []string
		want  engine.Outcome
	}{
		"no version":            {noVersion, nil, engine.Valid},
		"version 0":             {noVersion, []string{`"ModRevision":2`, `"ModRevision":2,"Version":0`}, engine.Invalid},
		"partial response":      {noVersion, []string{`"Txn":{"Results":[{}]}`, `"PartialResponse":true`}, engine.Valid},
		"outage":                {outage, nil, engine.Valid},
		"revision made twice":   {outage, []string{`"ModRevision":6`, `"ModRevision":7`}, engine.Invalid},
		"unexplained revisions": {outage, []string{`Revision":9`, `Revision":20`}, engine.Invalid},
		"old revision":          {outage, oldRead("0"), engine.Valid},
		"old revision misread":  {outage, oldRead("x"), engine.Invalid},
	} {
		h, err := openEdited(t, c.file, c.edits...)
		require.NoError(t, err, name)
		v, err := Check(t.Context(), namedModel(t, "etcd"), h, onlyRevisions)
		require.NoError(t, err, name)
		require.Equal(t, c.want, v.Outcome, "%s: %s", name, v.Why)
	}
	for field, text := range map[string]string{"ModRevision": `,"ModRevision":2`, "Count": `,"Count":1`, "Revision": `,"Revision":2`} {
		_, err := openEdited(t, noVersion, text, "")
		require.ErrorContains(t, err, "the response has no "+field)
	}
}

func TestEtcdReaderListsItsAssumptions(t *testing.T) {
	h, err := openEdited(t, "etcd-no-version.json", `"Count":1`, `"Count":1,"More":true,"Header":{"Term":0}`)
	require.NoError(t, err)
	v, err := Check(t.Context(), namedModel(t, "etcd"), h, Options{})
	require.NoError(t, err)
	require.Equal(t, []history.Assumption{
		{Text: "any version matches an entry without a Version", Line: 2},
		{Text: `ignored field "More"`, Line: 2},
	}, v.Assumptions)
}

// alter changes one number or string somewhere in v.
func alter(r *rand.Rand, v history.Value) history.Value {
	switch kind := v.Kind(); {
	case kind == history.KindInt:
		n, _ := v.Int()
		return history.Int(n - 1 + 2*r.Int64N(2))
	case kind == history.KindString:
		return history.String([]string{"1", "2", "3", "key0"}[r.IntN(4)])
	case kind == history.KindList && v.Len() > 0:
		elems, i := v.Elems(), r.IntN(v.Len())
		elems[i] = alter(r, elems[i])
		return history.List(elems...)
	case kind == history.KindMap && v.Len() > 0:
		entries, i := v.Entries(), r.IntN(v.Len())
		entries[i].Value = alter(r, entries[i].Value)
		return history.Map(entries...)
	}
	return v
}

// The histories have many lost responses, since only these make the engine prune.
func TestRevisionsAgreesWithBruteForceAndPorcupine(t *testing.T) {
	seen := map[engine.Outcome]int{}
	for seed := range sample.Few(uint64(4000)) {
		r := rand.New(rand.NewPCG(seed, 7))
		h, err := generate.Random(r, "etcd", generate.Options{
			Operations: 6 + r.IntN(9), Clients: 1 + r.IntN(3), Keys: 1 + r.IntN(3), Values: 2 * r.IntN(2), InfoRate: 0.3, Reads: 0.4, Corrupt: r.IntN(2),
		})
		require.NoError(t, err)
		h.Operations = h.Operations[r.IntN(2):] // the store may be in use
		for i := range h.Operations {
			switch op := &h.Operations[i]; r.IntN(16) {
			case 0:
				op.Output = alter(r, op.Output)
			case 1:
				op.Output = history.Map(history.Entry{Key: history.String("persisted"), Value: history.Bool(true)})
			}
		}
		m, _ := objectAndWhole(namedModel(t, "etcd"), h)
		ops, index, err := decode(m, h, everything(h))
		require.NoError(t, err)
		truth, err := bruteForce(m, h, ops, index)
		require.NoError(t, err)
		if len(ops) <= 8 {
			require.Equal(t, truth, askPorcupine(m, ops), "seed %d", seed)
		}
		p, err := engine.NewProblem(m, h)
		require.NoError(t, err)
		got, err := new(opinions).ask(engines(m.Shape(), 0).only(onlyRevisions.Engines).searches[0], m, p)
		require.NoError(t, err, "seed %d", seed)
		require.Equal(t, truth, got, "seed %d", seed)
		seen[truth]++
	}
	require.Greater(t, 4*seen[engine.Valid], seen[engine.Invalid])
	require.Greater(t, 4*seen[engine.Invalid], seen[engine.Valid])
}

// TENET_ETCD_REPORTS is a pattern for the directories of reports that etcd's own
// tests have accepted. Each must be valid, and invalid with a forged result.
//
// The history of etcd-io/etcd has two such reports in
// tests/robustness/testdata, at commits 11da84a1d (1,144 operations) and
// 9aad6700d (8,620):
//
//	TENET_ETCD_REPORTS='/path/to/testdata/*' go test ./linearizability -run EtcdReports -v
func TestEtcdReports(t *testing.T) {
	pattern := os.Getenv("TENET_ETCD_REPORTS")
	if pattern == "" {
		t.Skip("TENET_ETCD_REPORTS is not set: docs/check/porcupine.md says where to get the reports")
	}
	dirs, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, dirs)
	for _, dir := range dirs {
		h, _, err := format.Open(t.Context(), dir, format.Options{})
		require.NoError(t, err)
		m, r := namedModel(t, "etcd"), rand.New(rand.NewPCG(1, 1))
		expect := func(want engine.Outcome, what any) {
			v, err := Check(t.Context(), m, h, onlyRevisions)
			require.NoError(t, err)
			require.Equal(t, want, v.Outcome, "%s, %v: %s", dir, what, v.Why)
			t.Log(len(h.Operations), what, v.Outcome, v.Elapsed)
		}
		expect(engine.Valid, "as recorded")
		for forged := 0; forged < 20; {
			i := r.IntN(len(h.Operations))
			op := &h.Operations[i]
			recorded, entries := op.Output, op.Output.Entries()
			if at := slices.IndexFunc(entries, func(e history.Entry) bool { return e.Key == history.String("kvs") }); at >= 0 {
				entries[at].Value = alter(r, entries[at].Value)
				op.Output = history.Map(entries...)
				expect(engine.Invalid, i)
				op.Output = recorded
				forged++
			}
		}
	}
}
