package machinetest

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// The probe runs on one node, and sends its messages to another.
const probeNode, peerNode machine.NodeID = 1, 2

// effect is a message, command or reply that the probe has output.
type effect struct {
	after machine.Seq
	// origin names the input of the step, or Recover.
	origin string
}

// monitor watches one incarnation of a host: its inputs to the probe, the
// effects that it executes, and its syncs. Its verdicts depend on the order of
// these events, never on their times.
type monitor struct {
	dir string
	// crashes counts the earlier incarnations, and lastCrash describes how the
	// last one ended.
	crashes   int
	lastCrash string

	// capturing makes syncs take their images one at a time, so that a later
	// image is a later state. It is locked before mu.
	capturing sync.Mutex

	// mu guards all that follows, and the fields of each call.
	mu sync.Mutex
	// ended means that the host has crashed or failed. Later events do not
	// count.
	ended   bool
	failure error
	// numbers has the last number of each role. Numbers continue after a
	// crash, so that a leftover is never taken for new data.
	numbers [len(roleNames)]uint64

	recovered bool
	stepping  bool
	calls     map[token]*call
	unflushed []*call
	timers    map[token]*probeTimer

	// log has the records that were recovered, and then those that the probe
	// has output. batchEnds[seq-1] is the length of log after batch seq.
	log       []uint64
	batchEnds []int
	// promises[i] says why log[i] must survive a crash. Later records may be
	// lost.
	promises     []string
	acknowledged machine.Seq

	effects map[token]effect
	// unapplied has the commands that the application has not received, in
	// order, for each After.
	unapplied map[machine.Seq][]token
	// heldMessages counts the messages that were sent after a wait for a sync.
	heldMessages int

	// A sync covers the batches that were output before it began. syncing is
	// the last batch that any sync covers, and synced the last one that a
	// finished sync covers.
	syncing, synced machine.Seq
	// images counts the captures, and durable is the one numbered durableAt.
	images, durableAt int
	durable           image
	// The first sync that covers the batch crashAt crashes the host, unless
	// that is 0. interrupted is the image of that sync.
	crashAt     machine.Seq
	interrupted image
}

func newMonitor(dir string) *monitor {
	return &monitor{
		dir:       dir,
		calls:     map[token]*call{},
		timers:    map[token]*probeTimer{},
		effects:   map[token]effect{},
		unapplied: map[machine.Seq][]token{},
	}
}

// next returns the monitor for the incarnation after a crash.
func (m *monitor) next(crash crashKind) *monitor {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := newMonitor(m.dir)
	next.crashes = m.crashes + 1
	next.numbers = m.numbers
	next.log = slices.Clone(m.log)
	next.promises = slices.Clone(m.promises)

	next.durable = m.durable
	next.lastCrash = "which kept what was synced"
	switch crash {
	case crashKeepingWrite:
		next.durable = m.interrupted
		next.lastCrash = "which kept all that was written"
	case crashTearingWrite:
		if torn, ok := m.durable.tear(m.interrupted); ok {
			next.durable = torn
			next.lastCrash = "which kept what was synced and half of a later append"
		}
	}
	return next
}

func (m *monitor) env() HostEnv {
	return HostEnv{
		ID:       probeNode,
		Protocol: probe{m},
		Codec:    probeCodec{},
		Dir:      m.dir,
		Send:     m.observeSend,
		Apply:    m.observeApply,
		Synced:   m.slowSync,
	}
}

// end stops watching, and returns the first failure.
func (m *monitor) end() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ended = true
	return m.failure
}

// startFailed returns the verdict on a start that returned err.
func (m *monitor) startFailed(err error) error {
	if failure := m.end(); failure != nil {
		return failure
	}
	if m.crashes == 0 {
		return undecided("the host did not start on an empty directory: %w", err)
	}
	return fmt.Errorf("machinetest: failed recovery: after crash %d, %s, start returned: %w. "+
		"Recovery must accept an incomplete last write, and truncate it before the next append",
		m.crashes, m.lastCrash, err)
}

// slowSync is HostEnv.Synced. The real sync is over, but the host cannot tell
// that from a sync that begins now and takes long.
func (m *monitor) slowSync() {
	covered, captured, number := m.beginSync()
	for range syncTicks {
		if m.hasEnded() {
			return
		}
		time.Sleep(tick)
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ended {
		return
	}
	m.synced = max(m.synced, covered)
	// Concurrent syncs may finish in any order.
	if number > m.durableAt {
		m.durable = captured
		m.durableAt = number
	}
}

// beginSync returns the last batch that a sync covers, and the image that it
// will make durable, with its number.
func (m *monitor) beginSync() (covered machine.Seq, captured image, number int) {
	m.mu.Lock()
	covered = m.issued()
	m.mu.Unlock()

	m.capturing.Lock()
	defer m.capturing.Unlock()
	if m.hasEnded() {
		return 0, nil, 0
	}
	captured, err := captureImage(m.dir)

	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil {
		m.fail(undecided("cannot read the data directory: %w", err))
	}
	m.images++
	m.syncing = max(m.syncing, covered)
	if !m.ended && m.crashAt != 0 && covered >= m.crashAt {
		m.interrupted = captured
		m.ended = true
	}
	return covered, captured, m.images
}

func (m *monitor) hasEnded() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ended
}

// observeSend is HostEnv.Send. Messages may be lost, repeated and reordered,
// so only their syncs matter.
func (m *monitor) observeSend(_ machine.NodeID, message machine.Message) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t, known := m.lookUp(message, messageRole)
	if !known {
		return
	}
	m.requireSync("message before its sync", t, "sent")
	if m.effects[t].after != 0 {
		m.heldMessages++
	}
}

// observeApply is HostEnv.Apply.
func (m *monitor) observeApply(command machine.Command) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t, known := m.lookUp(command, commandRole)
	if !known {
		return
	}
	m.requireSync("command before its sync", t, "applied")

	const remedy = "Execute the output of Recover and of every step, and apply each command once, in order"
	after := m.effects[t].after
	waiting := m.unapplied[after]
	switch {
	case !slices.Contains(waiting, t):
		m.fail(broken("repeated command", fmt.Sprintf("the host applied %v twice", t), remedy))
	case waiting[0] != t:
		evidence := fmt.Sprintf("the host applied %v, but not the earlier %v, from the output of %s",
			t, waiting[0], m.effects[waiting[0]].origin)
		m.fail(broken("skipped command", evidence, remedy))
	case len(waiting) == 1:
		delete(m.unapplied, after)
	default:
		m.unapplied[after] = waiting[1:]
	}
}

// The remaining methods need mu.

// fail records the first failure, unless the host has already crashed.
func (m *monitor) fail(err error) {
	if m.ended {
		return
	}
	m.failure = err
	m.ended = true
}

func (m *monitor) newToken(r role) token {
	m.numbers[r]++
	return token{r, m.numbers[r]}
}

// issued returns the last batch that the probe has output.
func (m *monitor) issued() machine.Seq { return machine.Seq(len(m.batchEnds)) }

// lookUp returns the token of an effect that the host has executed. It fails
// the check if this incarnation of the probe has not output that effect.
func (m *monitor) lookUp(data machine.Data, r role) (token, bool) {
	t, _ := data.(token)
	if _, known := m.effects[t]; known && t.role == r {
		return t, true
	}
	evidence := fmt.Sprintf("the host passed on %v, which is no %s that the machine has output since its recovery",
		data, roleNames[r])
	m.fail(broken("unknown effect", evidence, "Pass on effects unchanged, and copy them before Output.Reset"))
	return token{}, false
}

// requireSync fails the check unless the batch of an effect is durable.
func (m *monitor) requireSync(duty string, t token, verb string) {
	e := m.effects[t]
	if e.after > m.synced {
		evidence := fmt.Sprintf("the host %s %v, which waits for batch %d, %s", verb, t, e.after, m.syncState(e.after))
		m.fail(broken(duty, evidence, "Hold each effect until the batch in its After field is durable, as machine.Queue does"))
		return
	}
	m.promise(e.after, fmt.Sprintf("the host had %s %v, which waits for it", verb, t))
}

// syncState describes why a batch is not durable.
func (m *monitor) syncState(seq machine.Seq) string {
	switch {
	case seq <= m.syncing:
		return "while the sync of that batch was still running"
	case m.synced == 0:
		return "before any batch was synced (by the calls of HostEnv.Synced)"
	}
	return fmt.Sprintf("when the finished syncs covered only the batches up to %d", m.synced)
}

// promise notes that the host has acted as if the batches up to seq were
// durable.
func (m *monitor) promise(seq machine.Seq, reason string) {
	if m.ended || seq == 0 {
		return
	}
	for len(m.promises) < m.batchEnds[seq-1] {
		m.promises = append(m.promises, reason)
	}
}

// observePersisted checks an acknowledgment.
func (m *monitor) observePersisted(seq machine.Seq) {
	switch {
	case seq != m.acknowledged+1 || seq > m.issued():
		evidence := fmt.Sprintf("the machine got Persisted for batch %d, with %d of its %d batches acknowledged",
			seq, m.acknowledged, m.issued())
		m.fail(broken("acknowledgment out of order", evidence,
			"Step Persisted once for each batch, in order, even if one sync covers several"))
	case seq > m.synced:
		evidence := fmt.Sprintf("the machine got Persisted for batch %d %s", seq, m.syncState(seq))
		m.fail(broken("acknowledgment before its sync", evidence,
			"Acknowledge a batch only after a sync that began after its write"))
	default:
		m.acknowledged = seq
		m.promise(seq, "the host had acknowledged it with Persisted")
	}
}

// observeRecovery checks that the recovered records are a prefix of the log,
// and include all that were promised.
func (m *monitor) observeRecovery(records []uint64) {
	same := 0
	for same < min(len(records), len(m.log)) && records[same] == m.log[same] {
		same++
	}
	switch {
	case same < len(m.promises) && !slices.Contains(records, m.log[same]):
		evidence := fmt.Sprintf("record %d is missing after crash %d, %s, although %s",
			m.log[same], m.crashes, m.lastCrash, m.promises[same])
		m.fail(broken("lost record", evidence,
			"Write every record of a batch, flush buffers before the sync, sync the directory after a rename, "+
				"and truncate an incomplete write at recovery"))
	case same < len(records):
		evidence := fmt.Sprintf("after crash %d, %s, position %d of the log has record %d, which was not written there",
			m.crashes, m.lastCrash, same+1, records[same])
		m.fail(broken("records out of order", evidence, "Add each stored record to the storage once, in the order of writing"))
	}

	// The machine acts on all that it recovers, so none of it may be lost later.
	m.log = slices.Clone(records)
	for len(m.promises) < len(m.log) {
		m.promises = append(m.promises, "an earlier start had recovered it")
	}
}
