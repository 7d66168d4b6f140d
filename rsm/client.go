package rsm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/fifo"
)

// Client is the client side of a session. It numbers commands, acknowledges
// results, and combines the outcomes of a command's attempts. It is not safe
// for concurrent use. After a crash, a client registers a new session.
type Client struct {
	session     uint64
	outstanding uint64
	last        uint64 // the number of the last command
	waiting     fifo.Queue[waiting]
	over        bool
}

// waiting is a pending command.
type waiting struct {
	seq  uint64
	data string
	// open counts the attempts without an outcome. doubt means that an attempt
	// ended as Unknown, which only Applied resolves.
	open  int
	doubt bool
}

// NewClient returns the client side of a registered session. limits must be the
// log's limits.
func NewClient(session uint64, limits Limits) *Client {
	return &Client{session: session, outstanding: limits.Outstanding}
}

// Session returns the session ID.
func (c *Client) Session() uint64 { return c.session }

// Over reports whether the session is known to have expired. If so, no further
// attempts are possible.
func (c *Client) Over() bool { return c.over }

// Begin assigns the next sequence number to a command. It fails with
// ErrOutstanding if too many commands are pending, and with ErrExpired if the
// session has expired. Both errors also match ErrNotApplied.
func (c *Client) Begin(data string) (seq uint64, err error) {
	o := Outcome{Session: c.session, Seq: c.last + 1}
	switch {
	case c.over:
		o.Kind = NotApplied
		return 0, o.error("the session has expired; register another one", ErrExpired, ErrNotApplied)
	case c.last-c.acknowledged() >= c.outstanding:
		o.Kind = Crowded
		return 0, o.Err()
	}
	c.last++
	c.waiting.Add(waiting{seq: c.last, data: data})
	return c.last, nil
}

// acknowledged returns the largest sequence number up to which no command is
// pending.
func (c *Client) acknowledged() uint64 {
	if pending := c.waiting.Items(); len(pending) > 0 {
		return pending[0].seq - 1
	}
	return c.last
}

// Attempt returns the entry to propose for a pending command, for its first
// attempt or a retry. now is the proposer's clock. ok is false if the command
// is not pending, or the session has expired.
func (c *Client) Attempt(seq, now uint64) (e Command, ok bool) {
	w := c.find(seq)
	if w == nil || c.over {
		return Command{}, false
	}
	w.open++
	return Command{Session: c.session, Seq: seq, Acknowledged: c.acknowledged(), Now: now, Data: w.data}, true
}

// Settle records the outcome of one attempt, which is Unknown after a timeout.
// It returns what is known about the command:
//   - Applied, which is final;
//   - NotApplied, Crowded or Malformed, if no attempt was or will be applied;
//   - Expired, if the session has expired and an attempt may have been applied;
//   - Unknown, if an attempt may have been applied or may still be.
//
// A command that is not Applied can be retried or given up. An attempt settled
// as Unknown can be settled again as Applied if its response arrives late.
// After Applied or GiveUp, the Client forgets the command, and Settle returns
// Unknown for any later outcome of that command. The host must ignore that
// result. An outcome for another session or sequence number settles no attempt,
// and also returns Unknown.
func (c *Client) Settle(seq uint64, o Outcome) Outcome {
	w := c.find(seq)
	switch {
	case w == nil || w.open == 0 && o.Kind != Applied, c.foreign(seq, o):
		return c.outcome(Unknown, seq)
	case o.Kind == Applied: // also for an attempt that was settled as Unknown before
		c.GiveUp(seq)
		return o
	}
	w.open--
	switch o.Kind {
	case NotApplied, Crowded, Malformed:
	case Expired:
		c.over = true
	default:
		w.doubt = true
	}
	switch {
	case w.certain() && o.Kind == Expired:
		return c.outcome(NotApplied, seq)
	case w.certain():
		return o
	case c.over:
		return c.outcome(Expired, seq)
	default:
		return c.outcome(Unknown, seq)
	}
}

// foreign reports whether an outcome names another session or another command.
// An outcome may also name none.
func (c *Client) foreign(seq uint64, o Outcome) bool {
	return o.Session != 0 && o.Session != c.session || o.Seq != 0 && o.Seq != seq
}

func (c *Client) outcome(k Kind, seq uint64) Outcome {
	return Outcome{Kind: k, Session: c.session, Seq: seq}
}

// certain reports whether no attempt has been or will be applied.
func (w *waiting) certain() bool { return w.open == 0 && !w.doubt }

// GiveUp abandons a command. Once no earlier command is pending, the next
// command to be applied also acknowledges the abandoned command. If the
// abandoned command has not been applied by then, it never will be.
func (c *Client) GiveUp(seq uint64) {
	if at, found := c.place(seq); found {
		c.waiting.Remove(at)
	}
}

// Waiting returns the sequence numbers of the pending commands.
func (c *Client) Waiting() []uint64 {
	pending := c.waiting.Items()
	seqs := make([]uint64, len(pending))
	for i, w := range pending {
		seqs[i] = w.seq
	}
	return seqs
}

// Clone returns an independent copy.
func (c *Client) Clone() *Client {
	copied := *c
	copied.waiting = c.waiting.Clone()
	return &copied
}

func (c *Client) find(seq uint64) *waiting {
	at, found := c.place(seq)
	if !found {
		return nil
	}
	return &c.waiting.Items()[at]
}

// place returns the position of a command in waiting, or where it would be.
// waiting is sorted by number.
func (c *Client) place(seq uint64) (at int, found bool) {
	pending := c.waiting.Items()
	if last := len(pending) - 1; last >= 0 { // commands begin at the end, and most complete at the front
		switch seq {
		case pending[0].seq:
			return 0, true
		case pending[last].seq:
			return last, true
		}
	}
	return slices.BinarySearchFunc(pending, seq, func(w waiting, seq uint64) int { return cmp.Compare(w.seq, seq) })
}

func (c *Client) String() string {
	return fmt.Sprintf("session %d, last command %d, waiting %v", c.session, c.last, c.Waiting())
}
