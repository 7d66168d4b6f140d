package tlamodel_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/failedcalls"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/tlamodel"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func objects(t *testing.T) *tlamodel.Object {
	o, err := tlamodel.Load(os.DirFS("testdata"), "Objects.tla", "")
	require.NoError(t, err)
	return o
}

// variants are the options that the differential tests take turns with.
var variants = []linearizability.Options{{Engines: []string{"frontier"}}, {Engines: []string{"porcupine"}}, {Consistency: linearizability.Sequential}}

func TestAgreesWithBuiltInModels(t *testing.T) {
	o := objects(t)
	for _, name := range []string{"register", "cas-register", "queue"} {
		m, err := model.New(name, model.Options{HasInit: name != "queue"})
		require.NoError(t, err)
		seen := map[engine.Outcome]int{}
		for seed := range sample.Of(200) {
			rng := rand.New(rand.NewPCG(uint64(seed), 1))
			options := variants[seed%len(variants)]
			h, err := generate.Small(rng, name)
			if seed%5 == 0 && options.Consistency != linearizability.Sequential {
				h, err = generate.Random(rng, name, generate.Options{Operations: 40, Clients: 3, Keys: 3, Values: 4, InfoRate: 0.1, FailRate: 0.1, Corrupt: seed % 2})
			}
			require.NoError(t, err)
			h.Readings = "initial=default" // as in the module
			want, err := linearizability.Check(t.Context(), m, h, linearizability.Options{Consistency: options.Consistency})
			require.NoError(t, err)
			got, err := o.Check(t.Context(), h, options)
			require.NoError(t, err, "%s, seed %d", name, seed)
			if want.Vacuous() && want.Known > 0 { // only a built-in model knows that all reads, or all writes, failed
				require.True(t, failedcalls.AllOfOneKind(h), "%s, seed %d", name, seed)
				want.Outcome, want.Certified = engine.Valid, true
			}
			require.Equal(t, want.Outcome, got.Outcome, "%s, seed %d", name, seed)
			require.Equal(t, want.Certified, got.Certified, "%s, seed %d: %s", name, seed, got.Why)
			seen[got.Outcome]++
		}
		require.Greater(t, min(seen[engine.Valid], seen[engine.Invalid]), sample.Of(40), name)
	}
}

// A history with flips is linearizable if and only if it is so for some choice
// of a write in place of each flip.
func TestNondeterminismAgreesWithEveryChoice(t *testing.T) {
	o := objects(t)
	register, err := model.New("register", model.Options{HasInit: true})
	require.NoError(t, err)
	seen := map[bool]int{}
	for seed := range sample.Of(200) {
		h, err := generate.Random(rand.New(rand.NewPCG(uint64(seed), 2)), "register", generate.Options{Operations: 8, Clients: 3, InfoRate: 0.15, Reads: 0.7})
		require.NoError(t, err)
		rng := rand.New(rand.NewPCG(uint64(seed), 3))
		var flips []*history.Operation
		for i := range h.Operations {
			if op := &h.Operations[i]; op.F == "write" {
				flips = append(flips, op)
			} else if !op.Output.IsNil() {
				op.Output = history.Int(rng.Int64N(2))
			}
		}
		h.Readings = "results=ignored" // a write still returns its first argument
		want := false
		for choice := 0; choice < 1<<len(flips) && !want; choice++ {
			for i, op := range flips {
				op.Input = history.Int(int64(choice >> i & 1))
			}
			v, err := linearizability.Check(t.Context(), register, h, linearizability.Options{NoExplanation: true})
			require.NoError(t, err)
			want = v.Outcome == engine.Valid
		}
		for _, op := range flips {
			op.F, op.Input, op.Output = "flip", history.Nil, history.Nil
		}
		got, err := o.Check(t.Context(), h, variants[seed%2])
		require.NoError(t, err)
		require.Equal(t, want, got.Outcome == engine.Valid, "seed %d", seed)
		require.True(t, got.Certified, "seed %d: %s", seed, got.Why)
		seen[want]++
	}
	require.Greater(t, min(seen[true], seen[false]), sample.Of(20))
}

// check checks sequential calls, each [f input output], against a module with
// the variable x. The output :info is an unknown outcome, and :fail a failure.
func check(t *testing.T, module, cfg, calls string, options linearizability.Options) (*linearizability.Verdict, error) {
	if !strings.Contains(module, "Init ==") {
		module += "\nInit == x = 0"
	}
	files := fstest.MapFS{"M.tla": {Data: []byte("---- MODULE M ----\nEXTENDS Integers, Sequences, TLC\nVARIABLE x\n" + module + "\n====")}}
	if cfg != "" {
		files["M.cfg"] = &fstest.MapFile{Data: []byte(cfg)}
	}
	list, err := edn.Decode([]byte("[" + calls + "]"))
	require.NoError(t, err)
	r := history.NewRecorder()
	for _, call := range list.Elems() {
		c, parts := r.Client(), call.Elems()
		f, _ := parts[0].Text()
		switch c.Invoke(f, history.Nil, parts[1]); parts[2] {
		case history.Keyword("info"):
			c.Info()
		case history.Keyword("fail"):
			c.Fail(history.Nil)
		default:
			c.OK(parts[2])
		}
	}
	o, err := tlamodel.Load(files, "M.tla", "")
	if err != nil {
		return nil, err
	}
	return o.Check(context.Background(), r.History(), options)
}

func TestConvention(t *testing.T) {
	const get, next = "Get(result) == result = x\n", "Draw(result) == result \\in {x + 1, x + 2} /\\ x' = result\n"
	for _, c := range []struct{ name, module, cfg, calls, want string }{
		{"unknown result", get + next, "", "[:draw nil :info] [:get nil 2]", "valid"},
		{"unknown result is bounded", get + next, "", "[:draw nil :info] [:get nil 3]", "invalid"},
		{"failed", get + next, "", "[:draw nil :fail] [:get nil 1]", "invalid"},
		{"a read fixes the choice", get + `Init == x \in 0..1`, "", "[:get nil 1] [:get nil 0]", "invalid"},
		{"several initial states", get + `Init == x \in 0..1`, "", "[:get nil 1] [:get nil 1]", "valid"},
		{"result of another type", get, "", `[:get nil "0"]`, "invalid"},
		{"disabled", "Take == x > 0 /\\ x' = 0", "", "[:take nil nil]", "invalid"},
		{"named arguments", get + "SetDiff(a, b) == x' = a - b", "", "[:set-diff {:b 1 :a 3} :ok] [:get nil 2]", "valid"},
		{"Do", get + "DoAppend(v) == x' = v", "", "[:append {:a [1 #{:b}]} nil] [:get nil {:a [1 #{:b}]}]", "valid"},
		{"model values", "CONSTANT S\nHas(v, result) == result = (v \\in S)", "CONSTANT S = {a}", "[:has :a true] [:has :b false]", "valid"},
		{"own Nil", get + "Nil == 0", "", "[:get nil nil]", "valid"},
		{"Nil in the configuration", get + "CONSTANT None\nInit == x = None", "CONSTANT None = Nil", "[:get nil nil]", "valid"},
		{"unexpected nil", get + "CONSTANT Nil", "", "[:get nil nil]", "invalid"},
		{"SPECIFICATION", get + "Spec == x = 7 /\\ [][x' = x]_x", "SPECIFICATION Spec", "[:get nil 7]", "valid"},
		{"CONFIG section", get + "Init == x = 0\nOne == x = 1\n====\n---- CONFIG M ----\nINIT One", "", "[:get nil 1]", "valid"},

		{"no action", get, "", "[:put 1 :fail]", `no action for the operation "put"`},
		{"standard operator", get, "", "[:append 1 nil]", `no action for the operation "append"`},
		{"two actions", get + "GET == TRUE", "", "[:get nil 0]", "matches [GET Get]"},
		{"misnamed result", "Get(r) == r = x", "", "[:get nil 0]", "add a last parameter named result"},
		{"ignored argument", get, "", "[:get 5 0]", "Get takes none"},
		{"too few arguments", "Put(a, b) == x' = a", "", "[:put 1 nil]", "Put takes the arguments [a b]"},
		{"nil under another name", get + "CONSTANT None\nInit == x = None", "CONSTANT None = None", "[:get nil nil]", "has no Nil"},
		{"missing argument", "Put(v) == x' = v", "", "[:put nil nil]", "has no Nil"},
		{"float", get, "", "[:get nil 0.5]", "0.5 has no TLA+ value"},
		{"mixed set", get, "", `[:get nil #{1 "a"}]`, "compare"},
		{"evaluation", "Div(n) == x' = n \\div x", "", "[:div 1 nil]", "cannot evaluate div 1 in the state x = 0: M.tla:4:"},
		{"assertion", `Put(n) == Assert(n > 0, "negative") /\ x' = n`, "", "[:put 1 nil] [:put -1 nil]", "negative"},
		{"result not set", "Get(result) == x' = x", "", "[:get nil 0]", "each branch must have result = e"},
		{"result read first", "Get(result) == x = result", "", "[:get nil 0]", "each branch must have result = e"},
		{"infinite state", "Put == x' = Nat", "", "[:put nil nil]", "cannot evaluate put"},
		{"too many states", `Put == x' \in 0..10000`, "", "[:put nil nil]", "more than 10000 states"},
		{"random", "Put == x' = RandomElement(1..2)", "", "[:put nil nil]", "must depend only on its state"},
		{"no initial state", get + "Init == x \\in {}", "", "[:get nil 0]", "no initial state"},
		{"no constant", get + "CONSTANT N", "", "[:get nil 0]", "the constant N has no value"},
		{"assumption", get + "CONSTANT N\nASSUME N > 1", "CONSTANT N = 1", "[:get nil 0]", "the assumption is false"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v, err := check(t, c.module, c.cfg, c.calls, linearizability.Options{})
			if !strings.HasSuffix(c.want, "valid") {
				require.ErrorContains(t, err, c.want)
				require.Nil(t, v)
				t.Log(err)
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.want, v.Outcome.String())
			require.True(t, v.Certified, v.Why)
		})
	}
}

func TestTimeoutInterruptsAnEvaluation(t *testing.T) {
	const endless = `\E a, b, c \in 1..100000 : a + b + c = x /\ %s = a`
	for _, module := range []string{"Put == " + fmt.Sprintf(endless, "x'"), "Put == x' = 0\nInit == x = 0 /\\ " + fmt.Sprintf(endless, "x")} {
		v, err := check(t, module, "", "[:put nil nil]", linearizability.Options{Timeout: 30 * time.Millisecond})
		require.NoError(t, err)
		require.Equal(t, engine.Undecided, v.Outcome)
		require.Contains(t, v.Why, "time limit reached")
	}
}
