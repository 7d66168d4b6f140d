package replicated

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/tenet-go/tenet/rsm"
)

// A backup is a line that says what it is, a BackupInfo as a line of JSON, the
// checksum of both (CRC-32C, hexadecimal), and a snapshot of package rsm, which
// has checksums and an end.
const (
	backupFormat = "tenet backup, format 1"
	longestLine  = 1 << 16
)

// BackupInfo says where a backup comes from.
type BackupInfo struct {
	// Cluster is the name of the cluster from which it was taken.
	Cluster string `json:"cluster"`
	// Origin is random, so that nodes that start from different backups are
	// kept apart.
	Origin string `json:"origin"`
	// Group is the number of the application.
	Group uint64 `json:"group"`
	// Index is the index up to which the log is in the backup, and Term the
	// term of the cluster.
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	// Application is Config.Application, or "" if it had no name.
	Application string `json:"application,omitempty"`
}

// ErrBackup means that a backup is damaged, cut off, or not a backup at all.
var ErrBackup = errors.New("no whole backup")

// CheckBackup reads a backup to its end. It checks whether the bytes are those
// that were written, not whether an application can read them.
func CheckBackup(backup io.Reader) (BackupInfo, error) {
	in := bufio.NewReaderSize(backup, longestLine)
	head, err := readBackupHead(in)
	if err != nil {
		return head, err
	}
	index, err := rsm.CheckSnapshot(in)
	return head, contentError(index, err, head)
}

// contentError judges the result of reading the snapshot that follows the head.
func contentError(index uint64, err error, head BackupInfo) error {
	if err == nil && index != head.Index {
		err = fmt.Errorf("%w: the log goes up to %d in it, expected %d", rsm.ErrDamaged, index, head.Index)
	}
	if errors.Is(err, rsm.ErrDamaged) {
		err = fmt.Errorf("%w: %w", ErrBackup, err)
	}
	return err
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func writeBackupHead(w io.Writer, head BackupInfo) error {
	line, err := json.Marshal(head)
	if err != nil {
		return err
	}
	text := fmt.Appendf(nil, "%s\n%s\n", backupFormat, line)
	_, err = fmt.Fprintf(w, "%s%08x\n", text, crc32.Checksum(text, castagnoli))
	return err
}

func readBackupHead(in *bufio.Reader) (head BackupInfo, err error) {
	format, err := readLine(in)
	if err != nil {
		return head, err
	}
	if format != backupFormat+"\n" {
		return head, fmt.Errorf("%w: it begins with %.40q, expected %q", ErrBackup, format, backupFormat)
	}
	line, err := readLine(in)
	if err != nil {
		return head, err
	}
	sum, err := readLine(in)
	if err != nil {
		return head, err
	}
	if want := fmt.Sprintf("%08x\n", crc32.Checksum([]byte(format+line), castagnoli)); sum != want {
		return head, fmt.Errorf("%w: line 3 is the checksum %.10q, expected %q", ErrBackup, sum, want)
	}
	if err := json.Unmarshal([]byte(line), &head); err != nil {
		return head, fmt.Errorf("%w: line 2: %w", ErrBackup, err)
	}
	return head, nil
}

// readLine reads a line of the head with its newline. A line that is cut off
// has no newline.
func readLine(in *bufio.Reader) (string, error) {
	line, err := in.ReadSlice('\n')
	if errors.Is(err, io.EOF) || errors.Is(err, bufio.ErrBufferFull) {
		err = nil
	}
	return string(line), err
}
