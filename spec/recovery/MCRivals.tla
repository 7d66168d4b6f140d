------------------------------ MODULE MCRivals ------------------------------
\* An old primary is asked to write and to read while a new one takes over.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, << >>, {1, 3}), View(2, << >>, {2, 3})},
    !.commands = 1,
    !.writers = {1, 2},
    !.reads = 1,
    !.readers = {1}]
=============================================================================
