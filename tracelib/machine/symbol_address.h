// The address of a hidden symbol that only the assembler knows.
#pragma once

#ifdef __x86_64__
/// `directives` may define the symbol. Both are string literals.
#define STOPLINE_SYMBOL_ADDRESS(result, symbol, directives)                                                  \
    asm inline(directives "leaq " symbol "(%%rip), %0" : "=r"(result))
#endif
