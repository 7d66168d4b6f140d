package released

import "testing"

const thisRelease = "20c9781"

func TestWrite(t *testing.T) { writeCommon(t) }
