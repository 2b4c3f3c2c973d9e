#pragma once

/// Defines `long NAME(long number, ...)`, which makes a system call, and the label RETURN after its
/// instruction. A seccomp filter knows a caller only by that address, so each exemption from a filter needs a
/// stub of its own.
// clang-format off
#define STOPLINE_SYSTEM_CALL_STUB(NAME, RETURN) \
    asm(".pushsection .text\n"                  \
        ".globl " #NAME ", " #RETURN "\n"       \
        ".hidden " #NAME ", " #RETURN "\n"      \
        ".type " #NAME ", @function\n"          \
        #NAME ":\n"                             \
        ".cfi_startproc\n"                      \
        "movq %rdi, %rax\n"                     \
        "movq %rsi, %rdi\n"                     \
        "movq %rdx, %rsi\n"                     \
        "movq %rcx, %rdx\n"                     \
        "movq %r8, %r10\n"                      \
        "movq %r9, %r8\n"                       \
        "movq 8(%rsp), %r9\n"                   \
        "syscall\n"                             \
        #RETURN ":\n"                           \
        "ret\n"                                 \
        ".cfi_endproc\n"                        \
        ".size " #NAME ", . - " #NAME "\n"      \
        ".popsection")
// clang-format on
