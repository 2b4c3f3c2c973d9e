// A Fortran entry point: notes the return address in the thread's state, jumps to the next definition. The stack is
// left as it was, so that no frame of ours is between the caller and the Fortran layer of MPI.
// What was there is kept: entry points of mpi_f08 with LOGICAL arguments call the older ones, which note a place inside of them.
// The fields' offsets are those of ThreadState::fortranCaller and fortranCallerBefore (fortran.cpp checks them).
// With `arguments`, it also notes the argument registers and the stack pointer, for fortranArgument().

    .macro STOPLINE_TRAMPOLINE name number arguments=0
    .text
    .balign 16
    .globl \name
    .type \name, @function
\name:
    .cfi_startproc
    movq stoplineThread@gottpoff(%rip), %r11
    movq %fs:STOPLINE_CALLER_OFFSET(%r11), %rax
    movq %rax, %fs:STOPLINE_CALLER_BEFORE_OFFSET(%r11)
    movq (%rsp), %rax
    movq %rax, %fs:STOPLINE_CALLER_OFFSET(%r11)
    .if \arguments
    movq stoplineFortranArguments@gottpoff(%rip), %r11
    movq %rdi, %fs:0(%r11)
    movq %rsi, %fs:8(%r11)
    movq %rdx, %fs:16(%r11)
    movq %rcx, %fs:24(%r11)
    movq %r8, %fs:32(%r11)
    movq %r9, %fs:40(%r11)
    movq %rsp, %fs:48(%r11)
    .endif
    jmp *stoplineTrampolineNext+8*\number(%rip)
.Lresolve\number:
    movl $\number, %eax
    jmp stoplineTrampolineResolve
    .cfi_endproc
    .size \name, . - \name
    .endm

    .set STOPLINE_CALLER_OFFSET, 16
    .set STOPLINE_CALLER_BEFORE_OFFSET, 24

// First use: %eax holds the number. Keeps every register that may carry an argument.
    .text
    .balign 16
    .type stoplineTrampolineResolve, @function
stoplineTrampolineResolve:
    .cfi_startproc
    pushq %rbp
    .cfi_adjust_cfa_offset 8
    .cfi_rel_offset %rbp, 0
    movq %rsp, %rbp
    .cfi_def_cfa_register %rbp
    subq $192, %rsp
    andq $-16, %rsp
    movq %rdi, 0(%rsp)
    movq %rsi, 8(%rsp)
    movq %rdx, 16(%rsp)
    movq %rcx, 24(%rsp)
    movq %r8, 32(%rsp)
    movq %r9, 40(%rsp)
    movq %r10, 48(%rsp)
    movups %xmm0, 64(%rsp)
    movups %xmm1, 80(%rsp)
    movups %xmm2, 96(%rsp)
    movups %xmm3, 112(%rsp)
    movups %xmm4, 128(%rsp)
    movups %xmm5, 144(%rsp)
    movups %xmm6, 160(%rsp)
    movups %xmm7, 176(%rsp)
    movl %eax, %edi
    call stoplineFindFortran
    movq %rax, %r11
    movq 0(%rsp), %rdi
    movq 8(%rsp), %rsi
    movq 16(%rsp), %rdx
    movq 24(%rsp), %rcx
    movq 32(%rsp), %r8
    movq 40(%rsp), %r9
    movq 48(%rsp), %r10
    movups 64(%rsp), %xmm0
    movups 80(%rsp), %xmm1
    movups 96(%rsp), %xmm2
    movups 112(%rsp), %xmm3
    movups 128(%rsp), %xmm4
    movups 144(%rsp), %xmm5
    movups 160(%rsp), %xmm6
    movups 176(%rsp), %xmm7
    leave
    .cfi_def_cfa %rsp, 8
    .cfi_restore %rbp
    jmp *%r11
    .cfi_endproc
    .size stoplineTrampolineResolve, . - stoplineTrampolineResolve
