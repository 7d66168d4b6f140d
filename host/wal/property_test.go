package wal

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/machine"
)

// base is one possible state of a group after a crash: the records first, which
// were all there in one step, and the beginning of the records next, which were
// appended after them. At least the acknowledged ones of next are kept.
type base struct {
	first []string
	next  []string
	acked int // of next
}

func (b base) allows(found []string) bool {
	all := slices.Concat(b.first, b.next)
	return len(found) >= len(b.first)+b.acked && len(found) <= len(all) && slices.Equal(found, all[:len(found)])
}

// promise is the model of a group: what it may hold after a crash.
type promise struct {
	bases   []base // the last one is the current state of the group
	batches []int  // how many records were appended with each Seq, since the log was opened
}

func (p *promise) append(records []string) {
	for i := range p.bases {
		p.bases[i].next = append(slices.Clip(p.bases[i].next), records...)
	}
	p.batches = append(p.batches, len(records))
}

// persisted notes that all batches up to seq are acknowledged: all records
// except those of the later batches.
func (p *promise) persisted(seq machine.Seq) {
	later := 0
	for _, n := range p.batches[seq:] {
		later += n
	}
	for i := range p.bases {
		b := &p.bases[i]
		b.acked = max(b.acked, len(b.next)-later)
	}
}

// laboratory runs a log on a simulated disk, and the model next to it.
type laboratory struct {
	*rapid.T
	disk    *disktest.Disk
	log     *Log
	groups  map[uint64]*promise
	failed  error
	written int
	growth  growth
	seen    map[string]int
}

var laboratoryGroups = []uint64{1, 2, 300}

func (b *laboratory) open() {
	b.failed = nil
	log, err := open(b.disk.Folder(), Options{
		SegmentBytes: b.growth.full,
		Persisted: func(group uint64, seq machine.Seq) {
			if b.failed != nil {
				b.Errorf("group %d: batch %d was acknowledged after the log had failed", group, seq)
			}
			b.groups[group].persisted(seq)
		},
		Failed: func(err error) { b.failed = err },
	}, b.growth.first)
	if err != nil {
		b.Fatalf("open: %v", err)
	}
	log.mu.Lock()
	log.partBytes = 100 // so that summaries have several frames
	log.mu.Unlock()
	log.copyOnlyUpTo(rapid.SampledFrom([]int{alwaysCopied, 500}).Draw(b.T, "always copied"))
	b.log = log
	for _, group := range laboratoryGroups {
		// Records that were read must not be lost later.
		*b.groups[group] = promise{bases: []base{{first: b.check(log, group, "no deletion")}}}
	}
}

// check returns the records of a group, which the model must allow.
func (b *laboratory) check(log *Log, group uint64, after string) (found []string) {
	if err := log.Replay(group, func(r []byte) error { found = append(found, string(r)); return nil }); err != nil {
		b.Fatalf("after %s: replay: %v", after, err)
	}
	if bases := b.groups[group].bases; !slices.ContainsFunc(bases, func(x base) bool { return x.allows(found) }) {
		b.Fatalf("after %s: group %d has %q, expected one of %+v", after, group, found, bases)
	}
	return found
}

// tryDeletions opens copies of a stopped log that lack its oldest or its newest
// segments. Each must be refused, or have lost nothing.
func (b *laboratory) tryDeletions() {
	image, err := corrupt.Read(b.disk.Folder())
	require.NoError(b, err)
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(image)), func(name string) bool { return !strings.HasSuffix(name, segmentSuffix) })
	for i := 1; i < len(names); i++ {
		b.openWithout(image, names[:i])
		b.openWithout(image, names[i:])
	}
}

func (b *laboratory) openWithout(image corrupt.Image, names []string) {
	image, d := maps.Clone(image), disktest.New(1)
	maps.DeleteFunc(image, func(name string, _ []byte) bool { return slices.Contains(names, name) })
	require.NoError(b, image.Write(d.Folder()))
	log, err := Open(d.Folder(), Options{SegmentBytes: 2048, Existing: true})
	if errors.As(err, new(*DamageError)) {
		return
	}
	require.NoError(b, err)
	defer func() { require.NoError(b, log.Close()) }()
	for _, group := range laboratoryGroups {
		b.check(log, group, fmt.Sprint("the deletion of ", names))
	}
}

func (b *laboratory) records(least int) []string {
	sizes := rapid.SliceOfN(rapid.SampledFrom([]int{0, 1, 40, 600, 3000}), least, 4).Draw(b.T, "sizes")
	var records []string
	for _, size := range sizes {
		b.written++
		records = append(records, fmt.Sprintf("%d%s", b.written, strings.Repeat(".", size)))
	}
	return records
}

// file draws what is to fail or hang: a segment, one that is prepared, or the
// folder.
func (b *laboratory) file() string {
	return rapid.SampledFrom([]string{"*.wal", "*.wal", "new", "*.spare", "."}).Draw(b.T, "file")
}

func (b *laboratory) step() {
	// A step begins when no goroutine can run any more, so that a failure can
	// be repeated. Records are still in flight only if the disk hangs.
	synctest.Wait()
	group := rapid.SampledFrom(laboratoryGroups).Draw(b.T, "group")
	p := b.groups[group]
	what := rapid.SampledFrom([]string{
		"append", "append", "append", "append", "replace", "remove", "stall", "stall", "resume", "fail a write", "fail a sync", "fill the disk", "crash", "kill", "close",
	}).Draw(b.T, "step")
	b.seen[what]++
	switch what {
	case "append":
		r := b.records(1)
		p.append(r)
		b.log.Append(group, machine.Seq(len(p.batches)), texts(r...))
	case "replace":
		r := b.records(0)
		p.bases = append(p.bases, base{first: r})
		b.log.Replace(group, texts(r...))
	case "remove":
		p.bases = append(p.bases, base{})
		b.log.Remove(group)
	case "stall":
		b.disk.Stall(b.file())
	case "resume":
		b.disk.Resume()
	case "fail a write":
		b.disk.FailWrite(b.file())
	case "fail a sync":
		b.disk.FailSync(b.file())
	case "fill the disk":
		b.disk.Limit(b.disk.Used())
	default:
		b.restart(what)
	}
}

func (b *laboratory) restart(how string) {
	switch how {
	case "crash":
		b.disk.Crash()
	case "kill":
		b.disk.Kill()
	default:
		b.disk.Resume()
	}
	err := b.log.Close()
	if how == "close" && err == nil {
		for id, p := range b.groups {
			if last := p.bases[len(p.bases)-1]; last.acked < len(last.next) {
				b.Fatalf("group %d: closed, and %d of %d records are acknowledged", id, last.acked, len(last.next))
			}
			p.bases = p.bases[len(p.bases)-1:]
		}
	}
	b.disk.Kill() // pending faults must not hit the next process
	b.tryDeletions()
	b.open() // on a disk that is still full, if it was
	b.disk.Limit(0)
}

// TestWhatACrashKeeps runs random calls, faults and restarts, and compares what
// the log holds with the model whenever it is opened: nothing that was
// acknowledged or read is lost, nothing appears that was not appended, and the
// order of each group holds. If the oldest or the newest segments are deleted,
// the same is true or the log does not open.
func TestWhatACrashKeeps(t *testing.T) {
	seen := map[string]int{}
	synctest.Test(t, func(t *testing.T) {
		rapid.Check(struct{ rapid.TB }{t}, func(t *rapid.T) {
			b := &laboratory{T: t, disk: disktest.New(rapid.Uint64().Draw(t, "seed")), groups: map[uint64]*promise{}, seen: seen}
			b.growth = rapid.SampledFrom([]growth{{2048, 2048}, {1024, 8192}}).Draw(t, "growth")
			for _, group := range laboratoryGroups {
				b.groups[group] = &promise{bases: []base{{}}}
			}
			b.open()
			defer func() {
				b.disk.Kill()
				_ = b.log.Close()
			}()
			for range rapid.IntRange(1, 60).Draw(t, "steps") {
				b.step()
			}
			b.restart("crash")
		})
	})
	t.Log(seen)
}
