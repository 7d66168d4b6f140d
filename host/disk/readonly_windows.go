package disk

import "os"

// lockForReading is lockFile, which needs no access for writing on Windows.
func lockForReading(f *os.File) error { return lockFile(f) }
