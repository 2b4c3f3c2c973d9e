// Assembler macros for entry points that must leave no frame between their caller and the function behind them.
// Those of x86-64 describe what each one does. A call may change x9, x16 and x17 before its function begins.

    .macro STOPLINE_BEGIN name
    .text
    .balign 16
    .globl \name
    .type \name, %function
\name:
    .cfi_startproc
    .endm

    .macro STOPLINE_END name
    .cfi_endproc
    .size \name, . - \name
    .endm

    .macro STOPLINE_ENTER bytes
    stp x29, x30, [sp, -\bytes]!
    .cfi_def_cfa_offset \bytes
    .cfi_offset 29, -\bytes
    .cfi_offset 30, 8 - \bytes
    mov x29, sp
    .endm

    .macro STOPLINE_LEAVE bytes
    ldp x29, x30, [sp], \bytes
    .cfi_def_cfa_offset 0
    .cfi_restore 29
    .cfi_restore 30
    .endm

// x8 has the address of a large result.
    .macro STOPLINE_ARGUMENTS transfer
    \transfer x0, x1, [sp, 16]
    \transfer x2, x3, [sp, 32]
    \transfer x4, x5, [sp, 48]
    \transfer x6, x7, [sp, 64]
    \transfer x8, x9, [sp, 80]
    \transfer q0, q1, [sp, 96]
    \transfer q2, q3, [sp, 128]
    \transfer q4, q5, [sp, 160]
    \transfer q6, q7, [sp, 192]
    .endm

    .macro STOPLINE_CHOOSE chooser number
    STOPLINE_ENTER 224
    STOPLINE_ARGUMENTS stp
    mov x2, x30
    mov w3, \number
    bl \chooser
    mov x16, x0
    STOPLINE_ARGUMENTS ldp
    STOPLINE_LEAVE 224
    br x16
    .endm

    .macro STOPLINE_CHOOSING_ENTRY name chooser number=0
    STOPLINE_BEGIN \name
    STOPLINE_CHOOSE \chooser, \number
    STOPLINE_END \name
    .endm

    .macro STOPLINE_JUMP_THROUGH variable
    adrp x16, \variable
    ldr x16, [x16, :lo12:\variable]
    br x16
    .endm

    .macro STOPLINE_BRANCHING_ENTRY name value special next
    STOPLINE_BEGIN \name
    cmp w0, \value
    b.ne 1f
    b \special
1:  STOPLINE_JUMP_THROUGH \next
    STOPLINE_END \name
    .endm

    .macro STOPLINE_VFORK before after
    STOPLINE_BEGIN vfork
    STOPLINE_ENTER 16
    bl \before
    STOPLINE_LEAVE 16
    cbnz x0, 1f
    mov x0, 0x4111 // CLONE_VM | CLONE_VFORK | SIGCHLD
    mov x1, sp
    mov x8, 220 // SYS_clone
    svc 0
    cbz x0, 1f
    b \after
1:  ret
    STOPLINE_END vfork
    .endm

// Puts the address of a thread-local variable into x16.
    .macro STOPLINE_LOCAL variable
    adrp x16, :gottprel:\variable
    ldr x16, [x16, :gottprel_lo12:\variable]
    mrs x17, tpidr_el0
    add x16, x16, x17
    .endm

    .macro STOPLINE_TRAMPOLINE name number arguments
    STOPLINE_BEGIN \name
    STOPLINE_LOCAL stoplineThread
    ldr x17, [x16, 16]
    stp x30, x17, [x16, 16]
    .if \arguments
    STOPLINE_LOCAL stoplineNotedRegisters
    stp x0, x1, [x16]
    stp x2, x3, [x16, 16]
    stp x4, x5, [x16, 32]
    stp x6, x7, [x16, 48]
    mov x17, sp
    str x17, [x16, 64]
    .endif
    STOPLINE_JUMP_THROUGH stoplineTrampolineNext+8*\number
.Lresolve\number:
    mov w9, \number
    b .Lresolve
    STOPLINE_END \name
    .endm

    .macro STOPLINE_TRAMPOLINE_RESOLVER chooser
    .text
stoplineTrampolineResolve:
.Lresolve:
    .cfi_startproc
    STOPLINE_CHOOSE \chooser, w9
    STOPLINE_END stoplineTrampolineResolve
    .endm

    .section .note.GNU-stack, "", %progbits
