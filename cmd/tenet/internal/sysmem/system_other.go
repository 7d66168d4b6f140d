//go:build !darwin

package sysmem

import "os"

func system() int64 { return linux(os.DirFS("/")) }
