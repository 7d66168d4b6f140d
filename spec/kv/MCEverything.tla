---------------------------- MODULE MCEverything ----------------------------
\* All of it together.
EXTENDS KV

MCChoices == <<
    {"grant"},
    {"attach both", "put"},
    {"put", "revoke", "move"},
    {"compact", "clear"},
    {"revoke", "compact less"}>>
=============================================================================
