------------------------------- MODULE MCLocal ------------------------------
\* A second read at the head uses the lease of the first, clean or dirty.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(3, <<1, 2>>, {1, 2})},
    !.reads = 2,
    !.readers = {1},
    !.disks = <<Disk(1, 0, <<7>>), Empty>>]
=============================================================================
