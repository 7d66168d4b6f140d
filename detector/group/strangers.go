package group

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/private"
)

// A stranger is a node that runs according to a seed or a note, but to which the
// machine sends nothing: it is unknown, or has left. That report may be stale, so the
// stranger is only greeted, and its response makes it a member.

const (
	maxStrangers = 4096
	// greetings is the number of intervals for which a stranger is greeted.
	greetings = 30
)

// discover learns the addresses of running nodes, and finds the strangers among them.
func (d *Detector) discover(running []record) {
	d.book.learn(running)
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, r := range running {
		if r.ID == 0 || r.ID == d.book.self || d.view.lists(r.ID) || len(d.strangers) >= maxStrangers {
			continue
		}
		d.strangers[r.ID] = greetings
	}
}

// greetStrangers greets each stranger once.
func (d *Detector) greetStrangers() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(d.strangers)) {
		if !d.view.lists(id) {
			d.runner.Post(detector.Greeting(private.Key{}, id))
		}
		// If it has left, the report has most likely preceded that.
		_, known := d.view.find(id)
		if d.strangers[id]--; known || d.strangers[id] == 0 {
			delete(d.strangers, id)
		}
	}
}
