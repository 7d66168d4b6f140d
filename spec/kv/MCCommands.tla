----------------------------- MODULE MCCommands -----------------------------
\* Transactions and compactions at one replica.
EXTENDS KV

MCChoices == <<
    {"put", "put both", "clear", "move", "compact more"},
    {"put", "put both", "clear", "move", "compact", "compact less"},
    {"put", "put both", "clear", "move", "compact", "compact less"},
    {"put", "put both", "clear", "move", "compact", "compact less"}>>
=============================================================================
