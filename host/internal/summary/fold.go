package summary

import (
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/machine"
)

// fold adds a group's records to its storage. It can lend the storage to another
// goroutine, and queues the records meanwhile.
type fold struct {
	group   uint64
	storage machine.Durable

	mu      sync.Mutex
	lent    bool
	backlog []machine.Record
}

func (f *fold) add(records []machine.Record) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.lent {
		f.backlog = append(f.backlog, records...)
		return
	}
	f.addNow(records)
}

func (f *fold) addNow(records []machine.Record) {
	for _, r := range records {
		if err := f.storage.Add(r); err != nil {
			panic(fmt.Sprintf("host: the machine of group %d wrote a record that cannot follow "+
				"its earlier records: %v", f.group, err))
		}
	}
}

func (f *fold) isLent() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.lent
}

// lend keeps the storage unchanged until giveBack.
func (f *fold) lend() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lent = true
}

// giveBack adds the backlog and ends the loan. The borrower calls it. It adds without
// the lock, so that the group's goroutine does not wait.
func (f *fold) giveBack() {
	for {
		records := f.takeBacklog()
		if len(records) == 0 {
			return
		}
		f.addNow(records)
	}
}

// takeBacklog ends the loan only if there is no backlog. Otherwise later records would
// overtake those that it returns.
func (f *fold) takeBacklog() []machine.Record {
	f.mu.Lock()
	defer f.mu.Unlock()
	records := f.backlog
	f.backlog = nil
	f.lent = len(records) > 0
	return records
}
