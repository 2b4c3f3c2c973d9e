// The address of a hidden symbol that only the assembler knows.
#pragma once

// `directives` may define the symbol. Both are string literals.
#if defined(__x86_64__)
#define STOPLINE_SYMBOL_ADDRESS(result, symbol, directives)                                                  \
    asm inline(directives "leaq " symbol "(%%rip), %0" : "=r"(result))
#elif defined(__aarch64__)
#define STOPLINE_SYMBOL_ADDRESS(result, symbol, directives)                                                  \
    asm inline(directives "adrp %0, " symbol "\nadd %0, %0, :lo12:" symbol : "=r"(result))
#endif
