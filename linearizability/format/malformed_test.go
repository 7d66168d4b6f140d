package format_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

const (
	ednInvoke = "{:type :invoke, :f :read, :process 0, :value nil}\n"
	ednOK     = "{:type :ok, :f :read, :process 0, :value 1}\n"
	jsonRead  = `{"type":"invoke","f":"read","process":0,"value":null}` + "\n"
	jsonOK    = `{"type":"ok","f":"read","process":0,"value":1}` + "\n"
	logRead   = "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n"
)

func TestMalformedInput(t *testing.T) {
	for _, c := range []struct {
		format format.Format
		text   string
		line   int
		msg    string
	}{
		{format.JepsenEDN, ednInvoke + "{:type :ok, :f :read", 2, "expected a value or the closing }"},
		{format.JepsenEDN, ednInvoke + "{:type :ok,\n:f \"rea", 3, `form that begins in line 2, expected the closing "`},
		{format.JepsenEDN, ednInvoke + "{:type :done, :process 0}", 2, `expected :invoke, :ok, :fail or :info as :type, found "done"`},
		{format.JepsenEDN, ednInvoke + "{:type 7, :process 0}", 2, "expected :invoke, :ok, :fail or :info"},
		{format.JepsenEDN, "{:f :read, :process 0}", 1, "expected the key :type"},
		{format.JepsenEDN, "{:type :invoke, :f :read, :process 1.5}", 1, "expected an integer, or a name such as :nemesis, not the float 1.5 as :process"},
		{format.JepsenEDN, "{:type :invoke, :f :read, :process 0, :time \"now\"}", 1, `"now": expected a time such as`},
		{format.JepsenEDN, "{:type :invoke, :f :read, :process 0, :index :x}", 1, "not the keyword :x as :index"},
		{format.JepsenEDN, "{:type :invoke, :f [1], :process 0}", 1, "expected a keyword or a string as :f"},
		{format.JepsenEDN, "{:type :invoke, :type :ok, :process 0}", 1, "expected different keys in an operation"},
		{format.JepsenEDN, "{:type :invoke, :f :read, :process 0, :a 1, :a 2}", 1, "found :a twice"},
		{format.JepsenEDN, "{:type :invoke, :f :read, :process}", 1, "expected a value for the last key"},
		{format.JepsenEDN, "[" + ednInvoke, 2, "expected an operation or the closing ]"},
		{format.JepsenEDN, "[" + ednInvoke + "] " + ednOK, 2, "expected the end of the input after the closing ]"},
		{format.JepsenEDN, "[" + ednInvoke + ")", 2, "expected an operation"},
		{format.JepsenEDN, ednInvoke + "17", 2, "expected an operation such as {:type :invoke"},
		{format.JepsenEDN, ednInvoke + "]", 2, "expected an operation such as"},
		{format.JepsenEDN, "{:type :invoke, :f :read, :process 0, :value [1 2}", 1, "expected a value or the closing ], found }"},
		{format.JepsenEDN, "{:type :invoke, :f :add, :process 0, :value #{1\n1}}", 2, "expected different elements in a set"},
		{format.JepsenEDN, "{:type :invoke, :f :add, :process 0, :value 1x}", 1, "expected a number"},
		{format.JepsenEDN, "{:type :invoke, :f :read, :process 99999999999999999999}", 1, "expected an integer"},
		{format.JepsenEDN, ednOK + "{:type :invoke, :f :read, :process 1}", 1, "process 0 completes read (:ok) but has no operation open"},
		{format.JepsenEDN, ednInvoke + ednInvoke, 2, "still open"},
		{format.JepsenEDN, ednInvoke + "{:type :info :process 0}\n" + ednInvoke, 3, "unknown outcome"},
		{format.JepsenEDN, ednInvoke + "{:type :ok :f :write :process 0}", 2, "completes write, but invoked read in line 1"},
		{format.JepsenEDN, "{:type :invoke :process 0}", 1, "invocation without a function"},
		{format.JepsenEDN, ednInvoke + "{:type :ok :f :read}", 2, "a history names a process in each event or in none"},
		{format.JepsenEDN, "{:type :info :f :start :process :nemesis}", 1, "all 1 events are of a nemesis"},
		{format.JepsenJSON, jsonRead + `{"type":"ok"`, 2, "the input ends, expected the rest of a JSON value"},
		{format.JepsenJSON, jsonRead + "{\"type\":\n\"okay\"}", 3, `not the string "okay" as "type"`},
		{format.JepsenJSON, jsonRead + `{"type":1}`, 2, `not the integer 1 as "type"`},
		{format.JepsenJSON, `{"f":"read","process":0}`, 1, `expected the key "type"`},
		{format.JepsenJSON, `{"type":"invoke","f":3,"process":0}`, 1, `not the integer 3 as "f"`},
		{format.JepsenJSON, `{"type":"invoke","f":"read","process":[0]}`, 1, `as "process"`},
		{format.JepsenJSON, `{"type":"invoke","f":"read","process":0,"time":true}`, 1, `not the boolean true as "time"`},
		{format.JepsenJSON, `{"type":"invoke","type":"ok"}`, 1, `found "type" twice`},
		{format.JepsenJSON, `{"type":"invoke","f":"a","process":0,"x":1,"y":2,"x":3}`, 1, `found "x" twice`},
		{format.JepsenJSON, `{"type":"invoke","f":"a","process":0,"value":{"1":1,"1":2}}`, 1, "expected different keys in an object, found 1 twice"},
		{format.JepsenJSON, "[" + jsonRead + jsonOK + "]", 2, "column 1: expected JSON"},
		{format.JepsenJSON, "[" + jsonRead + ",", 2, "the input ends"},
		{format.JepsenJSON, "[" + jsonRead + ",]", 2, "column 1: expected JSON"},
		{format.JepsenJSON, "[" + jsonRead + "]\n1", 3, "expected the end of the input"},
		{format.JepsenJSON, `{"type":"invoke","f":"a","value":[1 2]}`, 1, "column 37: expected JSON"},
		{format.JepsenJSON, `{"type":"invoke","f":"a","value":[1,]}`, 1, "column 36: expected JSON"},
		{format.JepsenJSON, `{"type":"invoke","f":"a","value":nul}`, 1, "column 37: expected JSON"},
		{format.JepsenJSON, `{"type":"invoke","f":"a","value":01}`, 1, "column 35: expected JSON"},
		{format.JepsenJSON, `{"type":"invoke","f":"a","value":+1}`, 1, "column 34: expected JSON"},
		{format.JepsenJSON, `{"type":"invoke","f":"a","value":"` + "\t" + `"}`, 1, "control character"},
		{format.JepsenJSON, `{"type":"invoke","f":"a","value":"\x"}`, 1, "column 35: expected JSON"},
		{format.JepsenJSON, `{"type" "invoke"}`, 1, "column 9: expected JSON"},
		{format.JepsenJSON, `{type:"invoke"}`, 1, "column 3: expected JSON"},
		{format.JepsenJSON, `{"type":"invoke",}`, 1, "column 17: expected JSON"},
		{format.JepsenJSON, jsonRead + "x", 2, "column 1: expected JSON"},
		{format.JepsenLog, logRead + "INFO  jepsen.util - 0\t:done\t:read\t1\n", 2, `found ":done"`},
		{format.JepsenLog, logRead + "INFO  jepsen.util - 0\t:ok\t:cas\t[2", 2, "expected a value or the closing ]"},
		{format.JepsenLog, logRead + "0\t:ok\t:read\t", 2, "expected a value after the function :read"},
		{format.JepsenLog, logRead + "0\t:ok\t7\t1", 2, "expected a function such as :read"},
		{format.JepsenLog, logRead + "0\t:ok\t:read\t1 2", 2, "expected a tab or the end of the line"},
		{format.JepsenLog, "INFO nothing\nhere\n", 3, "expected at least one line with an operation"},
		{format.KVLog, `{:type :invoke :f :get :key "a" :process 0}` + "\n" + `{:type :ok :f :get :key "b" :process 0}`, 2, `completes get of key "b", but invoked key "a"`},
		{format.ViolinLog, "# c\n[1] call add(1)\n[1] returns", 3, "expected a line such as [1] call add(1)"},
		{format.ViolinLog, "[x] call add(1)", 1, "expected an integer in brackets"},
		{format.ViolinLog, "[1 call add(1)", 1, "expected a line such as"},
		{format.ViolinLog, "[1] call add(1", 1, "expected a closing parenthesis"},
		{format.ViolinLog, "[1] call", 1, "expected a method"},
		{format.ViolinLog, "[1] return 5", 1, "has no operation open"},
		{format.ViolinLog, "[1] call a\n\n[1] call b\n", 3, "still open"},
		{format.ViolinLog, "[1] call a\nnonsense\n", 2, "expected a line such as"},
	} {
		_, _, err := format.Read(context.Background(), strings.NewReader(c.text), "file", format.Options{Format: c.format})
		var flaw *history.Error
		require.ErrorAs(t, err, &flaw, c.text)
		assert.Contains(t, flaw.Msg, c.msg, c.text)
		assert.Equal(t, c.line, flaw.Line, "%s: %s", c.text, flaw.Msg)
		require.Equal(t, "file", flaw.Name)
	}
}

// endless returns a beginning, then repeats a text without end. It counts the
// bytes that were read.
type endless struct {
	begin, repeat string
	at            int // position in repeat
	read          int
}

func (e *endless) Read(p []byte) (int, error) {
	n := copy(p, e.begin)
	e.begin = e.begin[n:]
	for n < len(p) {
		copied := copy(p[n:], e.repeat[e.at:])
		e.at = (e.at + copied) % len(e.repeat)
		n += copied
	}
	e.read += n
	return n, nil
}

// Comments and space between operations have no size limit: they are read and
// dropped until the context ends.
func TestCancellation(t *testing.T) {
	cause := errors.New("enough")
	ctx, cancel := context.WithCancelCause(context.Background())
	read := int64(0)
	opts := format.Options{Format: format.JepsenEDN, Progress: func(n int64) {
		require.Greater(t, n, read)
		if read = n; n > 1<<22 {
			cancel(cause)
		}
	}}
	_, _, err := format.Read(ctx, &endless{repeat: "; nothing\n"}, "file", opts)
	require.ErrorIs(t, err, cause)
	require.ErrorContains(t, err, "file: reading")
}

func TestBrokenReaders(t *testing.T) {
	for _, f := range []format.Format{"", format.JepsenEDN, format.JepsenJSON, format.JepsenLog, format.ViolinLog, format.KVLog} {
		r := io.MultiReader(strings.NewReader("\n"), brokenReader{})
		_, _, err := format.Read(context.Background(), r, "file", format.Options{Format: f})
		require.ErrorIs(t, err, io.ErrClosedPipe, f)
		_, _, err = format.Read(context.Background(), idleReader{}, "file", format.Options{Format: format.JepsenEDN})
		require.ErrorIs(t, err, io.ErrNoProgress)
	}
}

// An error that wraps io.EOF is not the end of the input: the rest of the
// history is missing.
func TestWrappedEndIsAnError(t *testing.T) {
	for _, f := range []format.Format{"", format.JepsenEDN} {
		broken := iotest.ErrReader(fmt.Errorf("lost connection: %w", io.EOF))
		_, _, err := format.Read(context.Background(), io.MultiReader(strings.NewReader(ednInvoke), broken), "file", format.Options{Format: f})
		require.ErrorContains(t, err, "file: reading: lost connection")
	}
}

type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, io.ErrClosedPipe }

type idleReader struct{}

func (idleReader) Read([]byte) (int, error) { return 0, nil }
