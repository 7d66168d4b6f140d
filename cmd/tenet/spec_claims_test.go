package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/smt"
	"github.com/tenet-go/tenet/tla/tlc"
	"github.com/tenet-go/tenet/tla/trace"
)

// claimsModule has a true and a false formula for each keyword. Nodes join a set
// and stay in it.
const claimsModule = `---- MODULE M ----
EXTENDS Naturals, TLC
CONSTANT Node
VARIABLE in
Init == in = {}
Join(n) == in' = in \cup {n}
Next == \E n \in Node : Join(n)
Spec == Init /\ [][Next]_in
Fair == Spec /\ \A n \in Node : WF_in(Join(n))
Narrow == Spec /\ [](in # Node)
Impossible == Spec /\ <>(in = {Node})
Nowhere == Init /\ in = Node
Once == \E n \in Node : n \notin in /\ Join(n)
TypeOK == in \subseteq Node
Empty == in = {}
Full == in = Node
Misspelled == in.size = 0
AlwaysTyped == []TypeOK
AlwaysEmpty == []Empty
Grows == [][in \subseteq in']_in
Shrinks == [][in' \subseteq in]_in
AllJoin == <>Full
Swaps == Permutations(Node)
Members == in
Yes == TRUE
No == FALSE
%s
====`

// claimsTrace is a behavior of claimsModule in which both nodes join.
const claimsTrace = `{"state": {"in": {"#tla": "{}"}}}
{"state": {"in": {"#tla": "{a}"}}}
{"state": {"in": {"#tla": "{a, b}"}}}
`

// specCodes has an exit code for each way to check a model.
type specCodes struct{ search, walks, trace, prove int }

// specClaim is a model, and how each command ends for it.
type specClaim struct {
	name, config string
	module       string // added to claimsModule
	file         string // that lies beside the module
	want         specCodes
	// named is in the output of each command that exits with 16 or 255.
	named string
	// flag makes each command exit with 0 whose output advises it.
	flag string
}

const (
	typed = "SPECIFICATION Spec INVARIANT TypeOK "
	fair  = "SPECIFICATION Fair INVARIANT TypeOK "
)

// algorithm is a PlusCal algorithm with a translation.
func algorithm(statement, translation string) string {
	return "(* --algorithm A begin " + statement + " end algorithm *)\n\\* BEGIN TRANSLATION\n" + translation + "\n\\* END TRANSLATION"
}

// specClaims has each keyword of a configuration, and each kind of claim of a module.
// A false claim must not exit with 0, and the true one next to it must.
var specClaims = []specClaim{
	{name: "SPECIFICATION", config: typed},
	{name: "INIT and NEXT", config: "INIT Init NEXT Next INVARIANT TypeOK"},
	{name: "fairness", config: fair},
	{name: "a further conjunct of the specification", config: "SPECIFICATION Narrow INVARIANT TypeOK",
		want: specCodes{trace: 16}, named: "a conjunct of Narrow", flag: "--leave-out-temporal"},
	{name: "no initial state", config: "INIT Nowhere NEXT Next INVARIANT TypeOK", want: specCodes{16, 16, 1, 18}, named: "no initial state"},
	{name: "nothing to check", config: "SPECIFICATION Spec CHECK_DEADLOCK FALSE", want: specCodes{0, 0, 0, 255}},
	{name: "only deadlock", config: "SPECIFICATION Spec", want: specCodes{prove: 255}, named: "nothing to prove"},
	{name: "only an Assert", config: "INIT Init NEXT Safe CHECK_DEADLOCK FALSE", module: `Safe == Assert(TypeOK, "typed") /\ Next`,
		want: specCodes{prove: 255}, named: "nothing to prove"},
	{name: "only an ASSUME, as the Toolbox writes it", config: "INIT Nowhere NEXT Next", module: "ASSUME Node # {}",
		want: specCodes{trace: 1, prove: 255}, named: "nothing to prove"},
	{name: "an ASSUME, and CHECK_DEADLOCK TRUE without a state", config: "INIT Nowhere NEXT Next CHECK_DEADLOCK TRUE", module: "ASSUME Node # {}",
		want: specCodes{16, 16, 1, 255}},

	{name: "a false INVARIANT", config: typed + "INVARIANTS Empty", want: specCodes{12, 12, 1, 12}},
	{name: "an INVARIANT without a value", config: typed + "INVARIANT Misspelled", want: specCodes{75, 75, 75, 150}, flag: "--skip-invariants"},
	{name: "a true []P", config: "SPECIFICATION Spec PROPERTY AlwaysTyped"},
	{name: "a false []P", config: typed + "PROPERTY AlwaysEmpty", want: specCodes{12, 12, 1, 12}},
	{name: "a true [][A]_v", config: typed + "PROPERTY Grows"},
	{name: "a false [][A]_v", config: typed + "PROPERTIES Shrinks", want: specCodes{13, 13, 1, 13}},
	{name: "a true property of the initial state", config: typed + "PROPERTY Empty"},
	{name: "a false property of the initial state", config: typed + "PROPERTY Full", want: specCodes{13, 13, 1, 13}},
	{name: "a refinement", config: fair + "PROPERTY Spec"},
	{name: "a refinement with fairness", config: fair + "PROPERTY Fair", want: specCodes{trace: 16, prove: 16}, named: "Fair", flag: "--leave-out-temporal"},
	{name: "true liveness", config: fair + "PROPERTY AllJoin", want: specCodes{trace: 16, prove: 16}, named: "AllJoin", flag: "--leave-out-temporal"},
	{name: "false liveness", config: typed + "PROPERTY AllJoin", want: specCodes{13, 13, 16, 16}, named: "AllJoin", flag: "--leave-out-temporal"},
	{name: "liveness without a fair behavior", config: "SPECIFICATION Impossible INVARIANT TypeOK PROPERTY AllJoin",
		want: specCodes{16, 16, 16, 16}, named: "temporal", flag: "--leave-out-temporal"},
	{name: "liveness with SYMMETRY", config: fair + "PROPERTY AllJoin SYMMETRY Swaps", want: specCodes{255, 0, 16, 16}, flag: "--leave-out-temporal"},
	{name: "a temporal formula that the engine lacks", config: typed + "PROPERTY Hidden", module: `Hidden == \EE y : <>(in = y)`,
		want: specCodes{255, 255, 16, 16}, named: "temporal", flag: "--leave-out-temporal"},

	{name: "CONSTRAINT", config: typed + "CONSTRAINT TypeOK"},
	{name: "a CONSTRAINT that excludes all", config: typed + "CONSTRAINTS Full", want: specCodes{16, 16, 0, 18}, named: "exclude all initial states"},
	{name: "ACTION_CONSTRAINT", config: typed + "ACTION_CONSTRAINT Yes ACTION_CONSTRAINTS Yes"},
	{name: "SYMMETRY", config: typed + "SYMMETRY Swaps"},
	{name: "VIEW", config: typed + "VIEW Members"},
	{name: "ALIAS", config: typed + "ALIAS Members"},
	{name: "a deadlock", config: "INIT Init NEXT Once INVARIANT TypeOK", want: specCodes{search: 11, walks: 11}},
	{name: "CHECK_DEADLOCK FALSE", config: "INIT Init NEXT Once INVARIANT TypeOK CHECK_DEADLOCK FALSE"},
	{name: "CHECK_DEADLOCK TRUE", config: "INIT Init NEXT Once INVARIANT TypeOK CHECK_DEADLOCK TRUE", want: specCodes{11, 11, 16, 16}, named: "CHECK_DEADLOCK TRUE"},
	{name: "a true POSTCONDITION", config: typed + "POSTCONDITION Yes", want: specCodes{trace: 16, prove: 16}, named: "POSTCONDITION Yes"},
	{name: "a false POSTCONDITION", config: typed + "POSTCONDITIONS Yes No", want: specCodes{10, 10, 16, 16}, named: "POSTCONDITION No"},
	{name: "a replacement", config: typed + "INVARIANT Yes CONSTANTS Yes <- No", want: specCodes{12, 12, 1, 12}},
	{name: "TYPE", config: typed + "TYPE TypeOK", want: specCodes{16, 16, 16, 16}, named: "TYPE (M.cfg"},
	{name: "TYPE_CONSTRAINT", config: typed + "TYPE_CONSTRAINT TypeOK", want: specCodes{16, 16, 16, 16}, named: "TYPE_CONSTRAINT (M.cfg"},
	{name: "_POSSIBLE", config: typed + "_POSSIBLE No", want: specCodes{16, 16, 16, 16}, named: "_POSSIBLE (M.cfg"},
	{name: "_PERIODIC", config: typed + "_PERIODIC No", want: specCodes{16, 16, 16, 16}, named: "_PERIODIC (M.cfg"},
	{name: "_RL_REWARD", config: typed + "_RL_REWARD Yes"},

	{name: "a true ASSUME", config: typed, module: "ASSUME Node # {}"},
	{name: "a false ASSUME", config: typed, module: "ASSUME Node = {}", want: specCodes{10, 10, 10, 10}},
	{name: "a false AXIOM", config: typed, module: "AXIOM Node = {}", want: specCodes{10, 10, 10, 10}},
	{name: "an ASSUME about all numbers", config: typed, module: `ASSUME \A n \in Nat : n >= 0`, want: specCodes{75, 75, 75, 0}, flag: "--skip-invariants"},
	{name: "a THEOREM that the invariants imply", config: typed, module: "THEOREM Spec => []TypeOK"},
	{name: "another THEOREM", config: typed, module: "THEOREM Spec => []Empty", want: specCodes{prove: 16}, named: "THEOREM", flag: "--skip-theorems"},
	{name: "a Java override", config: typed, file: "M.class", want: specCodes{255, 255, 255, 255}, named: "M.class", flag: "--ignore-java"},
	{name: "a current PlusCal translation", config: typed, module: algorithm("print 7", "F == PrintT(7)")},
	{name: "a stale PlusCal translation", config: typed, module: algorithm("print 7 + 1", "F == PrintT(7)"),
		want: specCodes{16, 16, 16, 16}, named: "has changed since its translation"},
}

// write puts the model into a new working directory.
func (c specClaim) write(t *testing.T) {
	t.Chdir(t.TempDir())
	files := map[string]string{"M.tla": fmt.Sprintf(claimsModule, c.module), "M.cfg": "CONSTANT Node = {a, b} " + c.config, "trace": claimsTrace}
	if c.file != "" {
		files[c.file] = ""
	}
	for name, text := range files {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	}
}

func TestExitCodeZeroMeansThatAllWasChecked(t *testing.T) {
	t.Setenv(tlc.JarVariable, "none")
	for _, c := range specClaims {
		t.Run(c.name, func(t *testing.T) {
			c.write(t)
			advised := false
			for line, want := range map[string]int{
				"spec check M.tla":               c.want.search,
				"spec check --simulate 20 M.tla": c.want.walks,
				"spec trace --spec M.cfg trace":  c.want.trace,
				"spec prove --solver go M.cfg":   c.want.prove,
			} {
				code, out, errs := tenet(t, "", strings.Fields(line)...)
				printed := out + errs
				assert.Equal(t, want, code, "%s\n%s", line, printed)
				if want == 16 || want == 255 {
					assert.Contains(t, printed, c.named, line)
				}
				if c.flag == "" || want == 0 || !strings.Contains(printed, "with "+c.flag) {
					continue
				}
				advised = true
				code, out, errs = tenet(t, "", append(strings.Fields(line), c.flag)...)
				assert.Zero(t, code, "%s %s\n%s%s", line, c.flag, out, errs)
			}
			require.Equal(t, c.flag != "", advised)
		})
	}
}

func TestExitCodeZeroMatchesTheLibrary(t *testing.T) {
	// Each function reports whether a caller would take the result for a pass.
	search := func(m *tla.Model) bool {
		r, err := m.Check(t.Context(), check.Options{})
		return err == nil && r.Verdict == check.OK
	}
	walks := func(m *tla.Model) bool {
		r, err := m.Simulate(t.Context(), check.SimulateOptions{Traces: 20, Seed: 1})
		return err == nil && r.Verdict == check.OK
	}
	fits := func(m *tla.Model) bool {
		r, err := m.CheckTrace(t.Context(), strings.NewReader(claimsTrace), trace.Options{})
		return err == nil && r.Failure == nil
	}
	proved := func(m *tla.Model) bool {
		r, err := smt.Prove(t.Context(), m, smt.Options{})
		return err == nil && r.Proved
	}
	passes := func(check func(*tla.Model) bool, options ...tla.Option) bool {
		m, err := tla.Load(os.DirFS("."), "M.cfg", options...)
		return err == nil && check(m)
	}
	for _, c := range specClaims {
		t.Run(c.name, func(t *testing.T) {
			c.write(t)
			assert.Equal(t, c.want.search == 0, passes(search, tla.WithTemporal()), "Check")
			assert.Equal(t, c.want.walks == 0, passes(walks, tla.WithTemporal(), tla.WithoutSymmetry()), "Simulate")
			assert.Equal(t, c.want.trace == 0, passes(fits), "CheckTrace")
			assert.Equal(t, c.want.prove == 0, passes(proved), "Prove")
		})
	}
}

func TestClaimsHaveEachKeyword(t *testing.T) {
	for _, keyword := range config.Keywords() {
		uses := func(c specClaim) bool { return slices.Contains(strings.Fields("CONSTANT "+c.config), keyword) }
		require.True(t, slices.ContainsFunc(specClaims, uses), "add a claim with %s", keyword)
	}
}

func TestBoundsOfACheck(t *testing.T) {
	specClaim{config: typed + "POSTCONDITION Yes"}.write(t)
	require.NoError(t, os.WriteFile("No.cfg", []byte("CONSTANT Node = {a, b} "+typed+"POSTCONDITION No"), 0o600))
	for line, want := range map[string]int{
		"--simulate 1000000000000 --timeout 200ms M.tla": 16, // it asks for more walks than were taken
		"-simulate --timeout 200ms M.tla":                0,
		"-simulate --timeout 200ms -config No M.tla":     10,
		"--simulate 5 --timeout 1h --depth 2 M.tla":      0,
	} {
		code, out, errs := tenet(t, "", strings.Fields("spec check "+line)...)
		assert.Equal(t, want, code, "%s\n%s%s", line, out, errs)
	}
}

func TestOverridesOnTheClassPath(t *testing.T) {
	specClaim{config: typed}.write(t)
	require.NoError(t, os.Mkdir("lib", 0o700))
	for jar, names := range map[string][]string{
		"tla2tools.jar": {"tlc2/TLC.class", "tlc2/module/Naturals.class"},
		"community.jar": {"SequencesExt.tla", "tlc2/overrides/SequencesExt.class"},
		"gson.jar":      {"com/google/gson/Gson.class"},
		"lib/own.jar":   {"tlc2/overrides/Digest.class"},
	} {
		var content bytes.Buffer
		w := zip.NewWriter(&content)
		for _, name := range names {
			_, err := w.Create(name)
			require.NoError(t, err)
		}
		require.NoError(t, errors.Join(w.Close(), os.WriteFile(jar, content.Bytes(), 0o600)))
	}
	for line, want := range map[string]int{
		"-cp tla2tools.jar:community.jar:gson.jar:missing.jar:.": 0,
		"-cp tla2tools.jar:lib/own.jar":                          exitUsage,
		"-classpath lib/*":                                       exitUsage,
		"-cp lib/own.jar --ignore-java":                          0,
	} {
		line = strings.ReplaceAll(line, ":", string(filepath.ListSeparator))
		code, out, errs := tenet(t, "", strings.Fields("spec check "+line+" tlc2.TLC M.tla")...)
		assert.Equal(t, want, code, "%s\n%s%s", line, out, errs)
	}
}
