//go:build extended

package account_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/follow"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

func TestIncrementReturnsANumberTwice(t *testing.T) {
	r := history.NewRecorder()
	c := r.Client()
	for _, n := range []int64{1, 2, 2} {
		c.Invoke("incr", history.Nil, history.Nil)
		c.OK(history.Int(n))
	}
	h := r.History()
	require.Contains(t, decide(t, "counter", h).why, "add-results=new")
	h.Readings = "add-results=new"
	require.Equal(t, engine.Invalid, decide(t, "counter", h).outcome)
}

func TestServerWasNeverUp(t *testing.T) {
	r := history.NewRecorder()
	c := r.Client()
	c.Invoke("write", history.Nil, history.Int(1))
	c.Info()
	a := decide(t, "register", r.History())
	require.Equal(t, engine.Undecided, a.outcome)
	require.Contains(t, a.why, "no operation succeeded")
}

func TestReadingLeavesTheHistoryUnchanged(t *testing.T) {
	h := historyOf(parseSample(t, `[write [1 5] [1 5]] [write [2 6] [2 6]] [cas [1 [7 8]] 0] [read [1 nil] [1 5]]`))
	before := slices.Clone(h.Operations)
	require.Contains(t, decide(t, "cas-register", h).why, "results=outcome")
	h.Readings = "results=outcome"
	require.Equal(t, engine.Valid, decide(t, "cas-register", h).outcome)
	require.Equal(t, before, h.Operations)
}

func TestFollowDoesNotGuessAfterReleasingEvents(t *testing.T) {
	for _, c := range []struct {
		check, calls string
		readings     history.Readings
	}{
		{"cas-register", `[write 5 nil] [read nil 5] [cas [5 6] 0] [read nil 6]`, "results=outcome"},
		{"counter", `[add 1 1] [add 1 1] [add 1 3]`, "add-results=new,initial=default"},
	} {
		for readings, want := range map[history.Readings]engine.Outcome{"": engine.Undecided, c.readings: engine.Invalid} {
			file := written(format.JepsenEDN)(parseSample(t, c.calls))
			checker := must(follow.New(must(model.New(c.check, model.Options{})), follow.Options{Infer: 2, Readings: readings}))
			events := must(format.NewReader(t.Context(), strings.NewReader(file), "sample", format.Options{}))
			require.NoError(t, follow.Follow(t.Context(), checker, events, follow.Loop{}))
			require.Equal(t, want, checker.Status().Outcome, "%s with %q", c.check, readings)
		}
	}
}

func TestFollowDoubtsALateInitialValue(t *testing.T) {
	for _, options := range []model.Options{{}, {HasInit: true}} {
		c := must(follow.New(must(model.New("kv", options)), follow.Options{Infer: 2}))
		for key, f := range []string{"put", "put", "get"} {
			for _, kind := range []history.EventType{history.EventInvoke, history.EventOK} {
				n := history.Int(int64(key))
				require.NoError(t, c.Add(t.Context(), history.Event{Type: kind, HasProcess: true, F: f, Key: n, Value: n}))
			}
		}
		require.NoError(t, c.Close(t.Context()))
		require.Equal(t, map[bool]engine.Outcome{false: engine.Undecided, true: engine.Invalid}[options.HasInit], c.Status().Outcome)
	}
}

func TestRecordedClientKeepsItsLock(t *testing.T) {
	type step struct {
		client   int
		f        string
		timesOut bool
	}
	for name, c := range map[string]struct {
		steps []step
		want  engine.Outcome
	}{
		"release retried":       {[]step{{0, "acquire", false}, {0, "release", true}, {0, "release", false}}, engine.Valid},
		"release retried twice": {[]step{{0, "acquire", false}, {0, "release", true}, {0, "release", true}, {0, "release", false}}, engine.Valid},
		"acquire timed out":     {[]step{{0, "acquire", true}, {0, "release", false}, {1, "acquire", false}}, engine.Valid},
		"another client":        {[]step{{0, "acquire", false}, {1, "release", true}, {1, "release", false}}, engine.Invalid},
	} {
		r := history.NewRecorder()
		clients := []*history.Client{r.Client(), r.Client()}
		for _, s := range c.steps {
			clients[s.client].Invoke(s.f, history.Nil, history.Nil)
			if s.timesOut {
				clients[s.client].Info()
			} else {
				clients[s.client].OK(history.Nil)
			}
		}
		require.Equal(t, c.want, decide(t, "mutex", r.History()).outcome, name)
	}
}

func TestAssumptionsThatAnAnswerChangesComeFirst(t *testing.T) {
	const file = "client,op,key,value,error,color,start,end\n1,get,x,,not found,red,1,2\n1,put,x,1,,red,3,4\n1,get,x,1,,red,5,6\n"
	var texts []string
	for _, a := range decideFile(t, "kv", format.CallsCSV, file, "not-found=ignored,fields=ignored")[0].assumptions {
		texts = append(texts, a.String())
	}
	require.Equal(t, []string{
		`an error that may mean "not found" says nothing about the object, as for get on line 2 (--reading not-found=ignored)`,
		`ignored fields: "color"`,
		"1 operation of unknown outcome may have had any result on line 2",
	}, texts)
}
