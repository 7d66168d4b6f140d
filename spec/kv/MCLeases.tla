------------------------------ MODULE MCLeases ------------------------------
\* A lease and its keys at one replica.
EXTENDS KV

MCChoices == <<
    {"grant", "attach"},
    {"attach", "attach both", "grant"},
    {"put", "renew", "revoke", "tick", "late tick"},
    {"put", "renew", "revoke", "tick", "late tick"},
    {"tick", "renew"},
    {"tick", "clear"}>>
=============================================================================
