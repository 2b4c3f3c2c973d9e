#include "replay/seeker/mechanisms/translation/x86_64/stream_routines.h"

extern "C" const char stoplineStreamCode[];
extern "C" const std::uint32_t stoplineStreamOffsets[]; ///< by StreamRoutine, and then the end

// A breakpoint instruction makes the seeker read the stream and empty it.
// clang-format off
asm(R"(
    .pushsection .rodata
    .set .LEnd, 0
    .set .LSettled, 8
    .set .LAwaited, 16
    .set .LInCall, 24
    .set .LCallBytes, 32
    .set .LSteps, 40
    .set .LOperand, 48
    .set .LOperandBytes, 56
    .set .LWatches, 0x40
    .set .LCalls, 0x1040
    .set .LRuns, 0x1001040
    .set .LLimit, 0x3081040 - 128
    .set .LTicket, 0x480000000000

    .macro STOPLINE_SAVE
    pushq %rax
    lahf
    seto %al
    pushq %rax
    pushq %rcx
    pushq %rdx
    .endm
    .set .LOptions, 40              # on the stack after that
    .set .LNumber, 48
    .set .LProgram, 56 + 128

    .macro STOPLINE_RESERVE         # the new record's position in rcx
    cmpl $.LLimit, %gs:.LEnd
    jbe 9f
    int3
9:  movq %gs:.LEnd, %rcx
    .endm

    .macro STOPLINE_EVENT kind      # takes the site in edx, and gives the ticket in rax
    STOPLINE_RESERVE
    movl %edx, %gs:(%ecx)
    movl $\kind, %gs:4(%ecx)
    movq %gs:.LOperand, %rax
    movq %rax, %gs:16(%ecx)
    movq %gs:.LSteps, %rax
    movq %rax, %gs:24(%ecx)
    movabsq $.LTicket, %rdx
    movl $1, %eax
    lock xaddq %rax, (%rdx)
    movq %rax, %gs:8(%ecx)
    .endm

    .macro STOPLINE_PUBLISH bytes
    leaq \bytes(%rcx), %rax
    movq %rax, %gs:.LEnd
    movq %rax, %gs:.LSettled
    .endm

stoplineStreamCode:
.LAccess:
    STOPLINE_SAVE
    movq .LNumber(%rsp), %rdx
    movq %gs:.LRuns(,%rdx,8), %rcx
    cmpq %gs:.LSettled, %rcx
    jb 2f
    movq %gs:.LOperand, %rax
    subq %gs:16(%ecx), %rax
    jz .LDone
    cmpq %gs:24(%ecx), %rax
    je 1f
    cmpq $0, %gs:24(%ecx)
    jne 2f
    movq %rax, %gs:24(%ecx)
1:  addq %rax, %gs:16(%ecx)
    jmp .LDone
2:  STOPLINE_RESERVE
    movq %rcx, %gs:.LRuns(,%rdx,8)
    movq %rdx, %gs:(%ecx)
    movq %gs:.LOperand, %rax
    movq %rax, %gs:8(%ecx)
    movq %rax, %gs:16(%ecx)
    movq $0, %gs:24(%ecx)
    addq $32, %gs:.LEnd
    cmpl $1, %edx                   # no later access may join a run from before a binding
    jne .LDone
    movq %rcx, %gs:.LSettled
.LDone:
    popq %rdx
    popq %rcx
    popq %rax
    addb $127, %al
    sahf
    popq %rax
    ret $144

.LEvent:
    STOPLINE_SAVE
    cmpq $0, %gs:.LInCall
    jne .LDone
    movl .LNumber(%rsp), %edx
    STOPLINE_EVENT 1
    STOPLINE_PUBLISH 32
    jmp .LDone

.LCall:
    STOPLINE_SAVE
    testb $4, .LOptions(%rsp)
    jnz 1f
    cmpq $0, %gs:.LInCall
    jne .LDone
1:  testb $8, .LOptions(%rsp)
    jz 1f
    incq %gs:.LSteps
1:  movl .LNumber(%rsp), %edx
    STOPLINE_EVENT 2
    leaq .LProgram(%rsp), %rax
    movq %rax, %gs:32(%ecx)
    .set .LField, 40
    .irp word, %fs:0, .LProgram(%rsp), %rdi, %rsi, (%rsp), 8(%rsp), %r8, %r9, .LProgram+8(%rsp), .LProgram+16(%rsp), .LProgram+24(%rsp)
    movq \word, %rax
    movq %rax, %gs:.LField(%ecx)
    .set .LField, .LField + 8
    .endr

    movzbl .LOptions+1(%rsp), %eax  # the callback, which is argument 1, 3 or 6
    testl %eax, %eax
    jz 4f
    pushq %rsi
    pushq %rdi
    movq %gs:48(%ecx,%eax,8), %rsi
    movl %esi, %edi
1:  incl %edi
    movzwl %di, %edi
    xorl %eax, %eax
    lock cmpxchgq %rsi, 4096(%rdx,%rdi,8)
    jz 2f
    cmpq %rax, %rsi
    jne 1b
2:  movq %gs:8(%ecx), %rax
    shlq $16, %rax
    orq %rdi, %rax
    shlq $16, %rax
    orq $0xffff, %rax
    btsq $63, %rax
    movq %rax, %gs:16(%ecx)
    popq %rdi
    popq %rsi
    cmpb $3, .LOptions+1(%rsp)
    cmovbq %rax, %rdi
    cmovaq %rax, %r9
    jne 4f
    movq %rax, (%rsp)

4:  STOPLINE_PUBLISH 128
    movzbl .LOptions+2(%rsp), %eax  # the list
    testl %eax, %eax
    jz 1f
    cmpq $0, %gs:48(%ecx,%eax,8)
    je 1f
    int3
1:  testb $1, .LOptions(%rsp)
    jz .LDone
    movq %gs:.LCallBytes, %rcx
    addq $16, %gs:.LCallBytes
    movq %gs:.LAwaited, %rax
    movq %rax, %gs:.LCalls(%rcx)
    movq %gs:.LInCall, %rax
    movq %rax, %gs:.LCalls+8(%rcx)
    leaq .LProgram(%rsp), %rax
    negq %rax
    movq %rax, %gs:.LAwaited
    testb $2, .LOptions(%rsp)
    setnz %gs:.LInCall
    jmp .LDone

.LReturn:                           # tail calls and exceptions end several calls at once
    movq %rax, %gs:.LOperand
    STOPLINE_SAVE
1:  movl .LNumber(%rsp), %edx
    STOPLINE_EVENT 1
    STOPLINE_PUBLISH 32
    subq $16, %gs:.LCallBytes
    movq %gs:.LCallBytes, %rcx
    movq %gs:.LCalls+8(%rcx), %rax
    movq %rax, %gs:.LInCall
    movq %gs:.LCalls(%rcx), %rax
    movq %rax, %gs:.LAwaited
    leaq .LProgram(%rsp), %rcx
    addq %rcx, %rax
    jns 1b
    jmp .LDone

.LWatch:
    STOPLINE_SAVE
    movq .LNumber(%rsp), %rdx
    shlq $4, %rdx
    movq %gs:.LWatches+8(%rdx), %rax
    cmpq %gs:.LSteps, %rax
    jne 1f
    movq %gs:.LWatches(%rdx), %rax
    subq %gs:.LOperand, %rax
    cmpq %gs:.LOperandBytes, %rax
    jb .LDone
1:  incq 32(%rsp)
    jmp .LDone
.LStreamCodeEnd:

    .balign 4
stoplineStreamOffsets:
    .irp label, .LAccess, .LEvent, .LCall, .LReturn, .LWatch, .LStreamCodeEnd
    .long \label - stoplineStreamCode
    .endr
    .popsection
)");
// clang-format on

namespace stopline::translation {

static_assert(offsetof(ThreadStream, watches) == 0x40 && offsetof(ThreadStream, calls) == 0x1040 &&
              offsetof(ThreadStream, runs) == 0x100'1040 && sizeof(ThreadStream) == 0x308'1040 &&
              kNextTicket == 0x4800'0000'0000 && sizeof(CallRecord) == 128 && kBindingSite == 1);

std::string_view streamRoutines() {
    return {stoplineStreamCode, stoplineStreamOffsets[std::size_t(StreamRoutine::Watch) + 1]};
}

std::uint64_t offsetOf(StreamRoutine routine) {
    return stoplineStreamOffsets[std::size_t(routine)];
}

} // namespace stopline::translation
