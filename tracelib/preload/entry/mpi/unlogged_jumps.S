// The entry points of functions_unlogged.def, numbered as in unlogged_calls.cpp.
#include "stubs.inc"

    .set .Lnumber, 0
    .macro STOPLINE_UNLOGGED_ENTRY name
    STOPLINE_CHOOSING_ENTRY \name stoplineChooseUnlogged .Lnumber
    .set .Lnumber, .Lnumber + 1
    .endm

#define STOPLINE_UNLOGGED(name, treatment) STOPLINE_UNLOGGED_ENTRY name; STOPLINE_UNLOGGED_ENTRY P##name
#include "tracelib/format/functions/functions_unlogged.def"
