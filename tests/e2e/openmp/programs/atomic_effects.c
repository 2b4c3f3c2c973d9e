/* Atomic instructions beside signal handlers, faults, another process and instructions without a detour. */
#define _GNU_SOURCE
#include <mpi.h>
#include <omp.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ROUNDS = 20000, PAGE = 4096 };
extern const unsigned char add_instruction[];
static long *shared, *guarded, ticks, exact_faults;

__attribute__((noipa)) static long add(long* counter, long value) {
    __asm__ volatile("add_instruction: lock xadd %0, (%1)" : "+r"(value) : "D"(counter) : "memory", "cc");
    return value;
}

/* The operand and its neighbours lie in the red zone, and the carry outlasts the exchange. */
__attribute__((noipa)) static long exchange_in_a_leaf(long value) {
    __asm__ volatile("movq $100, -128(%%rsp); movq $20, -16(%%rsp); movq $3, -8(%%rsp); stc;"
                     "xchg %0, -16(%%rsp); adc -128(%%rsp), %0; add -16(%%rsp), %0; add -8(%%rsp), %0"
                     : "+r"(value)
                     :
                     : "memory", "cc");
    return value;
}

static void count(void) {
    for (int i = 0; i < ROUNDS; ++i) {
        add(shared, 1);
        __atomic_fetch_add(shared, 1, __ATOMIC_RELAXED);
        for (long old = *shared;
             !__atomic_compare_exchange_n(shared, &old, old + 1, 0, __ATOMIC_RELAXED, __ATOMIC_RELAXED);) {
        }
    }
}

static void on_tick(int number) {
    add(shared, number);
    add(&ticks, number);
}

static void on_fault(int number, siginfo_t* info, void* context) {
    const greg_t* registers = ((ucontext_t*)context)->uc_mcontext.gregs;
    exact_faults += number == SIGSEGV && info->si_addr == guarded && registers[REG_RDI] == (greg_t)guarded &&
                    registers[REG_RIP] == (greg_t)add_instruction;
    mprotect(guarded, PAGE, PROT_READ | PROT_WRITE);
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    shared = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    guarded = mmap(NULL, PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    signal(SIGALRM, on_tick);
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 200}, {0, 200}}, NULL);
#pragma omp parallel num_threads(3)
    {
        if (omp_get_thread_num() == 0 && fork() == 0) {
            count();
            _exit(0);
        }
        count();
    }
    setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
    wait(NULL);
    sigaction(SIGSEGV, &(struct sigaction){.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO}, NULL);
    add(guarded, 5);
    mprotect(guarded, PAGE, PROT_READ);
    add(guarded, 6);
#pragma omp parallel num_threads(3)
    add(guarded, 1);
    printf("count %ld, guarded %ld, exact faults %ld, leaf %ld, %s\n", *shared - ticks, *guarded,
           exact_faults, exchange_in_a_leaf(4000), add_instruction[0] == 0xf0 ? "original" : "patched");
    return MPI_Finalize();
}
