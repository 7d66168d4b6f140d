------------------------------- MODULE MCChain ------------------------------
\* A command passes a chain of three.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, <<1, 2, 3>>, {1, 2, 3})},
    !.commands = 1,
    !.writers = {1}]
=============================================================================
