#include "tracelib/machine/checked_code.h"

// The caller has skipped the red zone and pushed the address and the size. The shadow lies at the base of gs.
// stoplineRangeIsBad takes them in rsi and rdx, and clears the zero flag for a bad range.
// clang-format off
asm(R"(
    .pushsection .text
stoplineRangeIsBad:
    cmpq $-1, %rdx
    je 5f
    testq %rdx, %rdx
    jz 4f
    leaq -1(%rsi,%rdx), %rdx        # the last byte
    cmpq %rsi, %rdx
    jb 3f
    movl %edx, %ecx
    andl $7, %ecx
    shrq $3, %rsi
    shrq $3, %rdx
1:  leaq 8(%rsi), %rax              # all granules before the last one must be whole
    cmpq %rdx, %rax
    ja 2f
    cmpq $0, %gs:(%rsi)
    jne 4f
    movq %rax, %rsi
    jmp 1b
2:  movsbl %gs:(%rsi), %eax
    incq %rsi
    cmpq %rdx, %rsi
    ja 6f
    testl %eax, %eax
    jz 2b
    ret
6:  testl %eax, %eax
    jz 4f
    cmpl %eax, %ecx
    jge 3f
    xorl %eax, %eax
    ret
3:  orl $1, %eax
4:  ret
5:  movq %rsi, %rax                 # a string, byte by byte
    shrq $3, %rax
    movsbl %gs:(%rax), %eax
    testl %eax, %eax
    jz 7f
    movl %esi, %ecx
    andl $7, %ecx
    cmpl %eax, %ecx
    jge 3b
7:  incq %rsi
    cmpb $0, -1(%rsi)
    jne 5b
    ret

    .macro STOPLINE_CHECK_RANGE name saved
    .globl \name
    .hidden \name
    .type \name, @function
\name:
    .if \saved
    pushfq
    .endif
    pushq %rax
    pushq %rcx
    pushq %rdx
    pushq %rsi
    movq 40+\saved(%rsp), %rdx
    movq 48+\saved(%rsp), %rsi
    call stoplineRangeIsBad
    jz 1f
    addq $5, 32+\saved(%rsp)
1:  popq %rsi
    popq %rdx
    popq %rcx
    popq %rax
    .if \saved
    popfq
    .endif
    ret $144
    .size \name, . - \name
    .endm
    STOPLINE_CHECK_RANGE stoplineCheckRange 0
    STOPLINE_CHECK_RANGE stoplineCheckRangeKeepingFlags 8
    .popsection
)");
// clang-format on
