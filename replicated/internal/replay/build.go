package replay

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"sync"
)

// A command that this build cannot decode can have been executed only by another build. So
// the file says which build has run since its record had all earlier commands. That is a
// frame like the stamp, which release 7 ignores too.

// buildBit is set in each Build, and so tells its frame from the stamp.
const buildBit = 1 << 63

// Build identifies a program and its application. It is 0 if they are unknown.
type Build uint64

// BuildOf returns the Build of an application of this process.
func BuildOf(app any) Build {
	sum, err := executableChecksum()
	if err != nil {
		return 0
	}
	typeName := fmt.Appendf(nil, "%T", app)
	return buildBit | Build(crc32.Update(sum, castagnoli, typeName))
}

var executableChecksum = sync.OnceValues(func() (uint32, error) {
	path, err := os.Executable()
	if err != nil {
		return 0, err
	}
	executable, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = executable.Close() }() // it was only read
	sum := crc32.New(castagnoli)
	_, err = io.Copy(sum, executable)
	return sum.Sum32(), err
})

// loadBuild reads a valid frame if it names a build, and reports whether it does.
func (f *file) loadBuild(frame []byte) bool {
	if !isStamp(frame) {
		return false
	}
	build := Build(binary.BigEndian.Uint64(frame[headerSize:]))
	if build&buildBit == 0 {
		return false
	}
	f.build = build
	return true
}

// noBuild equals no Build. Its frame withdraws an earlier one.
const noBuild Build = buildBit

// buildFrame returns the frame of this build if it is due, for the whole file or for its
// end. mu is held.
func (j *Journal) buildFrame(whole bool) []byte {
	hasOlderCommands := j.build != noBuild && j.record.last() < j.doubtedUntil
	if j.build == 0 || hasOlderCommands || j.isBuildWritten && !whole {
		return nil
	}
	j.isBuildWritten = true
	return j.file.stampOf(uint64(j.build))
}

// withdrawBuild keeps a doubt alive for the next start.
func (j *Journal) withdrawBuild() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.build, j.isBuildWritten = noBuild, false
	signal(j.added)
}

// doubts reports whether another build may have executed a command of which this node has no
// record. proposedAt is the command's time, in milliseconds.
func (j *Journal) doubts(index, proposedAt uint64) bool {
	// A build has passed such a command before, and could not decode it either.
	if index <= j.recordedAtStart {
		return false
	}
	// A node that lags gets commands of the earlier build after its start. Only their
	// time shows that.
	return index <= j.doubtedUntil || proposedAt < j.newBuildSince
}

// followsAnotherBuild reports whether another build may have run on this log before the start.
func (j *Journal) followsAnotherBuild() bool { return j.doubtedUntil > 0 }
