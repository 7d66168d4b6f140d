------------------------------ MODULE MCCommand -----------------------------
\* Two commands, in one message or two, and a primary that may resign.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, << >>, {1, 2})},
    !.commands = 2,
    !.writers = {1},
    !.resigning = {1},
    !.batch = 2]
=============================================================================
