package multipaxos

import (
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/quorum"
)

// tally counts the votes of phase 2 for the slots after chosen: for each slot,
// the acceptors that have accepted what the leader has proposed.
type tally struct {
	chosen Index
	votes  []quorum.Set
	done   int // the number of votes that belong to chosen slots, which come first
}

// add counts acceptors for the slots after i up to last.
func (t *tally) add(acceptors quorum.Set, i, last Index) {
	i = max(i, t.chosen)
	if last <= i || acceptors == 0 {
		return
	}
	from, to := t.done+int(i-t.chosen), t.done+int(last-t.chosen)
	for len(t.votes) < to {
		t.votes = append(t.votes, 0)
	}
	for at := from; at < to; at++ {
		t.votes[at] |= acceptors
	}
}

// advance moves chosen over the slots for which a quorum of phase 2 has voted.
func (t *tally) advance(s *quorum.System) {
	var quorate quorum.Set // the last votes that were a quorum
	for t.done < len(t.votes) {
		if votes := t.votes[t.done]; votes != quorate || votes == 0 {
			if !s.Phase2(votes) {
				break
			}
			quorate = votes
		}
		t.done++
		t.chosen++
	}
	if t.done > len(t.votes)/2 {
		t.votes, t.done = t.votes[:copy(t.votes, t.votes[t.done:])], 0
	}
}

func (t *tally) clone() tally {
	return tally{t.chosen, append([]quorum.Set(nil), t.votes[t.done:]...), 0}
}

func (t *tally) appendTo(b []byte) []byte {
	b = wire.AppendUint(b, uint64(len(t.votes)-t.done))
	for _, votes := range t.votes[t.done:] {
		b = wire.AppendUint(b, uint64(votes))
	}
	return b
}

// of returns the acceptors that were counted for slot i, which is after chosen.
func (t *tally) of(i Index) quorum.Set {
	if i <= t.chosen || i-t.chosen > Index(len(t.votes)-t.done) {
		return 0
	}
	return t.votes[t.done+int(i-t.chosen)-1]
}
