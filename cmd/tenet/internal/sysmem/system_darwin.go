package sysmem

import (
	"encoding/binary"
	"syscall"
)

func system() int64 {
	text, _ := syscall.Sysctl("hw.memsize") // after an error it is empty, which reads as 0
	var number [8]byte                      // Sysctl drops a last byte that is 0
	copy(number[:], text)
	return int64(binary.LittleEndian.Uint64(number[:]))
}
