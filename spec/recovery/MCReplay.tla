------------------------------ MODULE MCReplay ------------------------------
\* A standby gets the log or a snapshot, and takes over.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(3, << >>, {1, 2}), View(4, << >>, {1, 2})},
    !.snapshotting = {1},
    !.repeating = {1},
    !.disks = <<Disk(1, 0, <<7>>), Disk(1, 0, <<7>>)>>]
=============================================================================
