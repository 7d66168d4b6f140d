package coordinator

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

const someIncarnation = "tenet-00000001-00000002-0000000000000003"

func TestTheLogIsBounded(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		id := w.start().dieHalfway()
		w.fail("Commit b")
		p := w.start()
		for i := range uint64(2 * keptDecisions) {
			p.log.add(record{kind: kindAbort, id: transactionID(someIncarnation, i+1), resources: []string{"a"}})
		}
		for i := range 2 * keptIncarnations {
			p.log.add(record{kind: kindOpen, id: incarnationID("00000001", logOf(id), fmt.Appendf(nil, "%8d", i)), node: 9})
		}
		filler := record{kind: kindRetire, id: someIncarnation, resources: []string{strings.Repeat("x", segmentBytes/8)}}
		for range 8 * 16 {
			require.NoError(t, p.log.write(t.Context(), filler))
			synctest.Wait()
		}
		runFor(2 * scanInterval)
		require.Less(t, w.disk.Used(), int64(10*segmentBytes))
		require.Len(t, p.ledger().decisions, keptDecisions+1)
		require.Len(t, p.ledger().incarnations, keptIncarnations+3) // two are open, and one has a branch
		p.kill()
		w.fail()
		w.start()
		w.expect(id, "Commit a, Commit b")
	})
}

func TestACorruptLogIsRefused(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		id := w.start().dieHalfway()
		w.fail("Commit b")
		w.start().kill()
		w.fail()
		folder, err := w.disk.Folder().Sub("log")
		require.NoError(t, err)
		names, err := folder.Names()
		require.NoError(t, err)
		for _, name := range names {
			file, err := folder.Open(name)
			require.NoError(t, err)
			data, err := io.ReadAll(io.NewSectionReader(file, 0, segmentBytes))
			require.NoError(t, err)
			for at := bytes.LastIndex(data, []byte(id)); at >= 0; at = bytes.LastIndex(data[:at], []byte(id)) {
				w.disk.Damage("log/"+name, int64(at))
			}
		}
		require.ErrorContains(t, w.process().open(), "start on a backup or an empty directory")
		w.expect(id, halfCommitted)
	})
}

// flakyStore fails one write, and rejects the next.
type flakyStore struct {
	store
	err error
}

func (s *flakyStore) write(context.Context, batch) (accepted string, err error) {
	err, s.err = s.err, nil
	return "\x00", err
}

// Other nodes may have committed and forgotten the transaction between the attempts.
func TestARejectedRetryIsNoAbort(t *testing.T) {
	for failure, want := range map[error]error{ErrUnknown: errAmbiguous, aborted(errDown): errRejected} {
		synctest.Test(t, func(t *testing.T) {
			w := &writer{store: &flakyStore{err: failure}, wake: make(chan struct{}, 1)}
			go w.run(t.Context())
			require.Equal(t, want, w.write(t.Context(), record{}))
		})
	}
}

// FuzzLog gives any snapshot, entry and branch ID to recovery.
func FuzzLog(f *testing.F) {
	l := newLedger()
	l.apply(record{kind: kindOpen, id: someIncarnation, resources: []string{"a", "b"}})
	rs := batch{{kind: kindCommit, id: someIncarnation + "-1", resources: []string{"b", "a"}}, {kind: kindFence, id: someIncarnation}}
	f.Add(l.AppendTo(nil), string(rs.AppendTo(nil)), someIncarnation+"-2-0900")
	f.Fuzz(func(t *testing.T, snapshot []byte, entry, branch string) {
		var r replica
		if r.Restore(bytes.NewReader(snapshot)) != nil {
			return
		}
		r.Apply(1, entry)
		again, err := decodeLedger(r.ledger.AppendTo(nil))
		require.NoError(t, err)
		require.Equal(t, r.ledger, again)

		s := survey{ledger: r.ledger, scans: map[string]error{"a": nil}, prepared: map[string]map[string]string{}}
		s.add("00000001", "a", []string{branch})
		for _, found := range s.findings() {
			require.True(t, found.action != decision.LogAbort || isFirst(branch))
		}
		_, err = decodeBatch(s.garbage().AppendTo(nil))
		require.NoError(t, err)
	})
}
