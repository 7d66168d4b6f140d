package loop

import (
	"fmt"
	"log/slog"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/blobs"
	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/timers"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fixture runs a register without backups. It is the application, and a log whose batches
// become durable only when the test says so.
type fixture struct {
	Log
	inbox  *inbox.Inbox
	handle *Handle
	events chan string
}

func (f *fixture) Append(uint64, machine.Seq, []machine.Record) {}
func (f *fixture) Apply(machine.Command)                        {}
func (f *fixture) Stepped(machine.Machine)                      {}

func (f *fixture) Reply(id machine.RequestID, _ machine.Result) {
	f.events <- fmt.Sprint("reply ", uint64(id))
}

func (f *fixture) Refused(id machine.RequestID, _ machine.Op, _ machine.Machine) {
	f.events <- fmt.Sprint("refused ", uint64(id))
}

func (f *fixture) request(id machine.RequestID) {
	f.inbox.Put(inbox.Event{Kind: inbox.Request, ID: id, Op: register.Put{Value: 1}})
	synctest.Wait()
}

func withLoop(t *testing.T, test func(*testing.T, *fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{inbox: inbox.New(nil), handle: NewHandle(nil), events: make(chan string, 10)}
		storage := register.Protocol{}.Empty(1)
		keeper, err := blobs.Open(nil, blobs.Config{Dir: disktest.New(1).Folder()}, storage)
		require.NoError(t, err)
		l := New(nil, Config{
			Node:         1,
			Protocol:     register.Protocol{},
			Storage:      storage,
			StallTimeout: time.Second,
			Handle:       f.handle,
			Inbox:        f.inbox,
			Blobs:        keeper,
			Log:          f,
			Life:         lifecycle.New(nil, nil),
			Logger:       slog.New(slog.DiscardHandler),
		})
		go l.Run(f)
		defer f.handle.Quit()
		test(t, f)
	})
}

func TestAReplyWaitsForItsBatch(t *testing.T) {
	withLoop(t, func(t *testing.T, f *fixture) {
		f.request(1)
		f.request(2)
		require.Equal(t, "refused 2", <-f.events, "the register is busy")
		require.Empty(t, f.events)
		f.inbox.Persisted(1)
		require.Equal(t, "reply 1", <-f.events)
	})
}

func TestAStalledGroupStepsNothingAndRefusesAtItsEnd(t *testing.T) {
	withLoop(t, func(t *testing.T, f *fixture) {
		f.request(1)
		time.Sleep(2 * time.Second) // virtual
		f.request(2)
		require.Empty(t, f.events)
		f.handle.Quit()
		<-f.handle.Stopped()
		require.Equal(t, "refused 2", <-f.events)
	})
}

func TestTimersAreDelayedOnlyByThePause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &Loop{
			config:       Config{StallTimeout: 2 * time.Second, Inbox: inbox.New(nil), Logger: slog.New(slog.DiscardHandler)},
			timers:       timers.New(nil, nil, nil),
			issued:       1,
			waitingSince: time.Now(),
		}
		defer l.timers.Close()
		time.Sleep(2 * time.Second) // virtual
		require.False(t, l.checkStall())
		l.timers.SetAt(register.Resend{}, time.Now().Add(time.Second), time.Now())

		time.Sleep(5 * time.Second)
		require.True(t, l.checkStall())
		l.config.Inbox.Persisted(1)
		require.False(t, l.checkStall())

		_, due := l.timers.TakeDue(time.Now().Add(time.Second - 1))
		require.False(t, due)
		_, due = l.timers.TakeDue(time.Now().Add(time.Second))
		require.True(t, due)
	})
}

// entries is a message that brings this many new bytes.
type entries struct {
	machine.Message
	fresh int
}

func (entries) Bulk() {}

// shortLog has room for 100 bytes. It is also the application.
type shortLog struct{ Log }

func (shortLog) Short(private.Key) bool { return true }

func (shortLog) AdmitReserved(_ private.Key, bytes int) error {
	if bytes > 100 {
		return syscall.ENOSPC
	}
	return nil
}

func (shortLog) Unstored(_ private.Key, _ machine.Machine, m machine.Message, _ int) int {
	return m.(entries).fresh
}

func TestAShortLogDropsOnlyEntriesThatItWouldHaveToStore(t *testing.T) {
	l := &Loop{config: Config{Log: shortLog{}}, sizer: shortLog{}}
	for fresh, dropped := range map[int]bool{0: false, 100: false, 101: true} {
		require.Equal(t, dropped, l.lacksRoom(&inbox.Event{Message: entries{fresh: fresh}, Size: 1000}), fresh)
	}
	require.False(t, l.lacksRoom(&inbox.Event{Size: 1000}), "a message without entries")
	l.sizer = nil
	require.True(t, l.lacksRoom(&inbox.Event{Message: entries{}, Size: 1000}), "all bytes count")
}
