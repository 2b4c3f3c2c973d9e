// Keeps gdb alive when it writes the name of a Fortran structure that has none.
//
// gfortran describes an array of strings of variable length as such a structure. gdb passes its null name to
// strlen() whenever it turns the type into a string, as in a list of variables or in a variable object.
#include <cstddef>
#include <dlfcn.h>

// Under its own name, the compiler would assume that the argument is not null.
extern "C" [[gnu::visibility("default")]] std::size_t lengthOrZero(const char* text) asm("strlen");

std::size_t lengthOrZero(const char* text) {
    static const auto next = reinterpret_cast<decltype(&lengthOrZero)>(::dlsym(RTLD_NEXT, "strlen"));
    return text != nullptr ? next(text) : 0;
}
