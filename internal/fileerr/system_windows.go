package fileerr

import "syscall"

// Windows has its own numbers. A simulated disk returns those of Unix.
var (
	readOnlyErrors = []error{
		syscall.EROFS,
		syscall.Errno(19), // ERROR_WRITE_PROTECT
	}
	deviceErrors = []error{
		syscall.EIO,
		syscall.Errno(23),   // ERROR_CRC
		syscall.Errno(1117), // ERROR_IO_DEVICE
	}
	shortageErrors = []error{
		syscall.EMFILE,
		syscall.ENFILE,
		syscall.ENOMEM,
		syscall.Errno(4),    // ERROR_TOO_MANY_OPEN_FILES
		syscall.Errno(8),    // ERROR_NOT_ENOUGH_MEMORY
		syscall.Errno(1450), // ERROR_NO_SYSTEM_RESOURCES
	}
)

// describeAccess returns "": an access control list does not fit into an error.
func describeAccess(string) string { return "" }
