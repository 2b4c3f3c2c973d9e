// The libc functions that must reach the next definition by a jump.
#include "stubs.inc"

#include <asm/unistd.h>

// These take their search path, $ORIGIN and scope from their caller.
    STOPLINE_CHOOSING_ENTRY dlopen stoplineChooseDlopen
    STOPLINE_CHOOSING_ENTRY dlsym stoplineChooseDlsym
// A function would copy the seventh argument, which most callers have not put on their stack.
    STOPLINE_BRANCHING_ENTRY syscall __NR_getrandom stoplineRawRandom stoplineNextSystemCall
    STOPLINE_VFORK stoplineBeforeVfork stoplineAfterVfork
// A frame would show in the stack of every parallel region.
#define STOPLINE_TEAM_FUNCTION(number, name, serial, inTeam, logged) STOPLINE_CHOOSING_ENTRY name stoplineChooseTeamFunction number
#include "tracelib/preload/entry/libc/openmp_teams.def"
