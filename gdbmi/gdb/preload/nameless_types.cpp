// Keeps gdb alive when it writes the name of a Fortran structure that has none.
//
// gfortran describes an array of strings of variable length as such a structure. gdb passes its null name to
// strlen() whenever it turns the type into a string, as in a list of variables or in a variable object.
#include <cstddef>
#include <dlfcn.h>

extern "C" [[gnu::visibility("default")]] std::size_t strlen(const char* text) noexcept {
    using Length = std::size_t(const char*);
    static const auto next = reinterpret_cast<Length*>(::dlsym(RTLD_NEXT, "strlen"));
    const char* const volatile given = text; // Otherwise the compiler assumes that it is not null.
    return given != nullptr ? next(text) : 0;
}
