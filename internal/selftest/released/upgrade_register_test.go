//go:build extended

package released

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"sync"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// registerLoad is the workload of the linearizable services. Each client alternates
// between reading one register and writing a unique value to it. The service numbers
// the writes, and can list them all.
type registerLoad struct {
	c            *processes
	recorder     *history.Recorder
	records      map[loadClient]*history.Client
	acknowledged sync.Map // values and their revisions
}

func newRegisterLoad(c *processes) workload {
	l := &registerLoad{c: c, recorder: history.NewRecorder(), records: map[loadClient]*history.Client{}}
	for _, client := range c.load.clients {
		l.records[client] = l.recorder.Client()
	}
	return l
}

// round reads first, so that a node that is down causes few writes with an
// unknown outcome.
func (l *registerLoad) round(ctx context.Context, client loadClient, value string) error {
	record := l.records[client]
	record.Invoke("read", history.Nil, history.Nil)
	old, err := client.post(ctx, "/read", "")
	switch {
	case err != nil:
		record.Fail(history.Nil)
		return err
	case old == "":
		record.OK(history.Nil)
	default:
		record.OK(history.String(old))
	}

	record.Invoke("write", history.Nil, history.String(value))
	revision, err := client.post(ctx, "/write", value)
	if err != nil {
		record.Info()
		return err
	}
	record.OK(history.String(value))
	l.acknowledged.Store(value, must(strconv.ParseUint(revision, 10, 64)))
	return nil
}

// check requires a linearizable history. Each client must find no write twice, and
// each acknowledged one at its revision.
func (l *registerLoad) check() string {
	ctx, cancel := context.WithTimeout(l.c.Context(), timeout)
	defer cancel()
	h := l.recorder.History()
	verdict := must(linearizability.Check(ctx, must(model.New("register", model.Options{})), h, linearizability.Options{}))
	require.Equal(l.c, engine.Valid, verdict.Outcome, "%+v", verdict)

	for _, client := range l.c.load.clients {
		var values map[uint64]string
		require.NoError(l.c, json.Unmarshal([]byte(l.c.call(client, "/writes", "")), &values))
		revisions := map[any]uint64{}
		for revision, value := range values {
			require.Zero(l.c, revisions[value], "client %v finds write %s twice", client, value)
			revisions[value] = revision
		}
		for value, revision := range l.acknowledged.Range {
			require.Equal(l.c, revision, revisions[value], "the revision of write %s for client %v", value, client)
		}
	}
	return fmt.Sprintf("%d operations are linearizable, and no write is lost or doubled", len(h.Operations))
}
