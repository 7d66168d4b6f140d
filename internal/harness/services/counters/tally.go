package counters

import (
	"fmt"

	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/machine"
)

// maxUpdates is how many updates an unbounded counter gets. Update i adds 4^i, so
// a value shows how often it counts each.
const maxUpdates = 24

// tally is a counter with its updates.
type tally struct {
	key     group.Key
	sign    int64 // of all updates of an unbounded counter
	updates []*update
}

type update struct {
	at     machine.NodeID // 0 if it is unknown
	amount int64          // 0 if it was not applied
	// copies is the number of disks that have had it for certain, and lost the
	// number of lost disks that may be among them.
	copies, lost int
}

func (u *update) survives() bool { return u.copies > u.lost }

// required returns which updates a value must include.
func (t *tally) required(f func(*update) bool) map[*update]bool {
	required := map[*update]bool{}
	for _, u := range t.updates {
		required[u] = f(u)
	}
	return required
}

func (t *tally) bounds(required map[*update]bool) (least, most int64) {
	for _, u := range t.updates {
		if required[u] {
			least, most = least+u.amount, most+u.amount
		} else {
			least, most = least+min(u.amount, 0), most+max(u.amount, 0)
		}
	}
	return least, most
}

// times returns how often the value of an unbounded counter counts update i.
func (t *tally) times(value int64, i int) int64 { return value * t.sign >> (2 * i) & 3 }

func (t *tally) check(value int64, required map[*update]bool) error {
	if least, most := t.bounds(required); value < least || value > most || t.key.Bounded && value < 0 {
		return fmt.Errorf("%.20s has the value %d, expected %d to %d", t.key.Name, value, least, most)
	}
	if t.key.Bounded {
		return nil
	}
	for i, u := range t.updates {
		if times := t.times(value, i); times > 1 || times == 1 && u.amount == 0 || times == 0 && required[u] {
			return fmt.Errorf("%.20s counts the update %+v %d times", t.key.Name, *u, times)
		}
	}
	return nil
}
