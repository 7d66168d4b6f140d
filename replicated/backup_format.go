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

// A backup consists of a format line, a BackupInfo as one line of JSON, the
// CRC-32C of both in hexadecimal, and an rsm snapshot, which has its own
// checksums and end marker.
const (
	backupFormat = "tenet backup, format 1"
	longestLine  = 1 << 16
)

// BackupInfo is the metadata of a backup.
type BackupInfo struct {
	// Cluster is the name of the source cluster.
	Cluster string `json:"cluster"`
	// Origin is a random ID that identifies the backup. Nodes restored from
	// different backups reject each other.
	Origin string `json:"origin"`
	// Group is the application's group ID.
	Group uint64 `json:"group"`
	// Index is the last log index that the backup covers, and Term is the
	// cluster's term at that time.
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	// Application is Config.Application, or "" if the application had no name.
	Application string `json:"application,omitempty"`
}

// ErrBackup means that the input is corrupt, truncated, or not a backup.
var ErrBackup = errors.New("invalid or incomplete backup")

// CheckBackup reads a whole backup and verifies its checksums. It does not
// check that an application can restore the content.
func CheckBackup(backup io.Reader) (BackupInfo, error) {
	in := bufio.NewReaderSize(backup, longestLine)
	head, err := readBackupHead(in)
	if err != nil {
		return head, err
	}
	index, err := rsm.CheckSnapshot(in)
	return head, contentError(index, err, head)
}

// contentError checks the result of reading the snapshot that follows the head.
func contentError(index uint64, err error, head BackupInfo) error {
	if err == nil && index != head.Index {
		err = fmt.Errorf("%w: the snapshot ends at log index %d, expected %d", rsm.ErrDamaged, index, head.Index)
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

// readLine reads a header line, including its newline. A truncated line has
// none.
func readLine(in *bufio.Reader) (string, error) {
	line, err := in.ReadSlice('\n')
	if errors.Is(err, io.EOF) || errors.Is(err, bufio.ErrBufferFull) {
		err = nil
	}
	return string(line), err
}
