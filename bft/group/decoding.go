package group

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

const (
	// decodedFile has the CRC-32 of a format.Decoded, and then its encoding. It is
	// overwritten without a sync: an older version only says less.
	decodedFile = "decoded"
	// maxDecodedFile is the size of that file with the most and the largest numbers.
	maxDecodedFile = crc32.Size + (3+2*format.MaxRuns)*binary.MaxVarintLen64

	decodingRemedy = "the node has stopped, and has kept its data: start a build that can decode it, or see \"Change a command's type\" in docs/build/bft-group.md"
)

// decoding stops a node whose build cannot decode a command that has taken effect.
//
// A client may sign any bytes, so a command that replicated.Typed cannot decode is no
// reason to stop. The node skips it, unless there is evidence that it was decoded
// elsewhere: by an earlier process of this node, or by f+1 peers, of which one is correct.
type decoding struct {
	n *Node
	// earlier is the record of the last process. It does not change after open.
	earlier format.Decoded

	// These belong to the goroutine that executes blocks.
	file       disk.File // nil if it has failed
	saved      uint64    // the argument of the last save
	hasRevived bool      // a command that the last process skipped was decoded

	// The remaining fields are guarded by Node.mu. own changes only with replica.mu
	// held too, so either lock is enough to read it.
	own     format.Decoded
	skipped uint64           // commands, since the start
	height  uint64           // of the last block with a skipped command
	peers   []format.Decoded // by node, unverified
}

// open reads the record of the last process. Without it, the peers are the only evidence.
func (d *decoding) open(folder disk.Folder) {
	file, err := folder.Open(decodedFile)
	if errors.Is(err, fs.ErrNotExist) {
		if file, err = folder.Create(decodedFile); err == nil {
			d.file = file
			err = folder.Sync()
		}
	} else if err == nil {
		d.file = file
		d.earlier, err = readDecodedFile(file)
	}
	if err != nil {
		d.n.logger.Warn("cannot read which commands this node has decoded, so only its peers can check its replay", "error", err)
	}
}

func readDecodedFile(file disk.File) (none format.Decoded, _ error) {
	content := make([]byte, maxDecodedFile)
	size, err := file.ReadAt(content, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return none, err
	}
	if size == 0 { // no command was executed
		return none, nil
	}
	// The end of a longer version may follow the encoding.
	r := wire.NewReader(content[crc32.Size:])
	record := format.ReadDecoded(r)
	if r.Failed() || crc32.ChecksumIEEE(record.AppendTo(nil)) != binary.BigEndian.Uint32(content) {
		return none, errors.New("the file snapshots/" + decodedFile + " has the wrong checksum, as it can after a power loss")
	}
	return record, nil
}

func (d *decoding) close() {
	if d.file != nil {
		_ = d.file.Close() // it needs no sync
		d.file = nil
	}
}

// decoded notes that the application has decoded a command.
func (d *decoding) decoded(index uint64) {
	if d.earlier.Covers(index) && !d.hasRevived && !d.earlier.HasAny(index, index) {
		d.hasRevived = true
		d.n.logger.Warn("the application has executed a command that it could not decode before the restart", "index", index)
	}
}

// skip notes that the application could not decode a command. An error stops the node.
func (d *decoding) skip(index uint64, reason string) error {
	if d.earlier.HasAny(index, index) {
		return fmt.Errorf("this build cannot decode the command, which this node has executed before: %s; %s", reason, decodingRemedy)
	}
	n := d.n
	n.mu.Lock()
	d.own.Skip(index, reason)
	d.height = n.backlog.executed + 1
	d.skipped++
	skipped := d.skipped
	n.mu.Unlock()
	// A client can repeat such a command as often as it likes.
	if isPowerOfTwo := skipped&(skipped-1) == 0; isPowerOfTwo {
		n.logger.Warn("skipped a command that the application cannot decode", "index", index, "error", reason, "skipped", skipped)
	}
	return nil
}

// save records that the commands up to index were executed. It precedes their response,
// so that the file covers all that this node has acknowledged.
func (d *decoding) save(index uint64) {
	if index == d.saved {
		return // there were only queries
	}
	d.saved = index
	n := d.n
	n.mu.Lock()
	d.own.Through = index
	n.mu.Unlock()
	if d.file == nil || d.isReplaying() {
		return
	}
	content := d.own.AppendTo(make([]byte, crc32.Size))
	binary.BigEndian.PutUint32(content, crc32.ChecksumIEEE(content[crc32.Size:]))
	defer n.writes.End(n.writes.Begin("write to snapshots/" + decodedFile))
	if _, err := d.file.WriteAt(content, 0); err != nil {
		n.host.Internal(private.Key{}).NoteWrite("snapshots/"+decodedFile, err)
		n.logger.Warn("cannot record which commands this node has decoded, so only its peers can check its next replay", "error", err)
		d.close()
	}
}

// isReplaying reports whether the last process has executed more commands than this one.
func (d *decoding) isReplaying() bool { return d.own.Through < d.earlier.Through }

// restart notes that a snapshot has replaced the state. The caller holds both locks.
func (d *decoding) restart(index uint64) {
	d.own = format.Decoded{After: index, Through: index}
}

// tick stops the node if f+1 peers have decoded what it has skipped. It asks them again
// until a certified snapshot covers the skipped commands, since they may be behind.
func (d *decoding) tick() {
	n := d.n
	n.mu.Lock()
	if d.height <= n.checkpoints.stable.Height {
		n.mu.Unlock()
		return
	}
	err := d.compare()
	n.mu.Unlock()
	if err != nil {
		n.group.Fail(err)
		return
	}
	n.tellAll(format.Message{Kind: format.AskDecoded})
}

// compare looks for a skipped run that f+1 peers contradict. The caller holds Node.mu.
func (d *decoding) compare() error {
	for _, run := range d.own.Skipped {
		var witnesses []int
		for i := range d.peers {
			if d.peers[i].HasAny(run.First, run.Last) {
				witnesses = append(witnesses, i+1)
			}
		}
		if len(witnesses) > d.n.keys.Faulty() {
			return fmt.Errorf("bft: this build cannot decode a command that the nodes %v have executed, among the commands %d to %d: %s; %s",
				witnesses, run.First, run.Last, run.Reason, decodingRemedy)
		}
	}
	return nil
}

// receive handles a peer's message.
func (d *decoding) receive(from machine.NodeID, m format.Message) {
	n := d.n
	if m.Kind == format.AskDecoded {
		n.mu.Lock()
		own := d.own.AppendTo(nil)
		n.mu.Unlock()
		n.tell(from, format.Message{Kind: format.HasDecoded, Data: string(own)})
		return
	}
	r := wire.OfString(m.Data)
	record := format.ReadDecoded(r)
	if r.End() != nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	d.peers[from-1] = record
}
