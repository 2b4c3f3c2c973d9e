#include "tracelib/preload/logs/data/attribute_callbacks.h"

#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/logs/values/values.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace stopline::preload {

namespace {

/// MPICH keeps the address of a Fortran key's state, and Open MPI its value.
constexpr bool kKeepsStateAddress = !std::is_pointer_v<MPI_Comm>;
__thread void* givenFortranState __attribute__((tls_model("initial-exec")));

Word fortranInteger(const void* address, std::size_t bytes) {
    return bytes == sizeof(Word) ? *static_cast<const Word*>(address)
                                 : *static_cast<const MPI_Fint*>(address);
}

bool isProgramAddress(Word address) {
    return address != 0 && isProgramCode(fromWord<const void*>(address));
}

} // namespace

void AttributeCallbacks::add(const LoggedCall& call, bool sharesStates) {
    const Functions functions{call.words[0], call.words[1], call.words[3]};
    m_last = 0;
    // MPICH's Fortran layer changes the calling convention of its keys afterwards.
    if (isProgramAddress(call.site) && m_functions.reserve(m_count + 2)) {
        m_functions[m_count + 1] = functions;
        // A state is an address, which a replay of Python reuses at other times.
        const std::uint32_t first = sharesStates || functions.state == 0 ? 1 : m_count + 1;
        m_last = static_cast<std::uint32_t>(
            std::find(&m_functions[first], &m_functions[m_count + 1], functions) - m_functions.data());
        m_count = std::max(m_count, m_last);
    }
}

void AttributeCallbacks::wrap(void*& copy, void*& remove, void*& state, Copy copyWrapper,
                              Delete deleteWrapper) {
    if (m_last != 0) { // MPI's predefined functions ignore the state
        copy = isProgramAddress(toWord(copy)) ? reinterpret_cast<void*>(copyWrapper) : copy;
        remove = isProgramAddress(toWord(remove)) ? reinterpret_cast<void*>(deleteWrapper) : remove;
        state = fromWord<void*>(m_last);
    }
}

int AttributeCallbacks::invoke(const Callback& callback, void* copy, int* flag) {
    const Functions functions = m_functions[callback.functions];
    if (functions.fortranBytes != 0) {
        return invokeFortran(functions, callback, copy, flag);
    }
    const auto object = fromWord<MPI_Comm>(decodeHandle(callback.object));
    auto* const value = fromWord<void*>(callback.value);
    auto* const state = fromWord<void*>(functions.state);
    const LibraryScope programCode(false);
    return flag != nullptr ? fromWord<Copy>(functions.copy)(object, callback.key, state, value, copy, flag)
                           : fromWord<Delete>(functions.remove)(object, callback.key, value, state);
}

std::uint32_t AttributeCallbacks::numberOfFortranKey(MPI_Fint key) {
    std::uint32_t number = 1;
    while (number <= m_count && (m_functions[number].fortranBytes == 0 || m_functions[number].key != key)) {
        ++number;
    }
    return number;
}

void AttributeCallbacks::add(MPI_Fint key, const FortranKey& functions) {
    if (m_functions.reserve(m_count + 2)) {
        const std::uint32_t number =
            numberOfFortranKey(key); // MPI reuses a key when its last attribute is gone
        const Word state = kKeepsStateAddress ? toWord(functions.state)
                                              : fortranInteger(functions.state, functions.valueBytes);
        m_functions[number] = {toWord(functions.copy), toWord(functions.remove), state, functions.valueBytes,
                               key};
        m_count = std::max(m_count, number);
    }
}

void AttributeCallbacks::wrap(void*& copy, void*& remove, FortranCopy copyWrapper,
                              FortranDelete deleteWrapper) {
    copy = isProgramAddress(toWord(copy)) ? reinterpret_cast<void*>(copyWrapper) : copy;
    remove = isProgramAddress(toWord(remove)) ? reinterpret_cast<void*>(deleteWrapper) : remove;
}

Callback AttributeCallbacks::describe(MPI_Fint object, MPI_Fint key, const void* value, void* state) {
    givenFortranState = state;
    Callback callback{numberOfFortranKey(key), key, static_cast<std::uint32_t>(object)};
    callback.value = knows(callback) ? fortranInteger(value, valueBytes(callback)) : 0;
    return callback;
}

/// Values pass as words, whose first bytes are a default integer.
int AttributeCallbacks::invokeFortran(Functions functions, const Callback& callback, void* copy, int* flag) {
    static_assert(std::endian::native == std::endian::little);
    void* state = std::exchange(givenFortranState, nullptr);
    if (state == nullptr) {
        state = kKeepsStateAddress ? fromWord<void*>(functions.state) : &functions.state;
    }
    const auto object = static_cast<MPI_Fint>(callback.object);
    const Word value = callback.value;
    MPI_Fint error = MPI_SUCCESS;
    const LibraryScope programCode(false);
    if (flag != nullptr) {
        fromWord<FortranCopy>(functions.copy)(&object, &callback.key, state, &value, copy, flag, &error);
    } else {
        fromWord<FortranDelete>(functions.remove)(&object, &callback.key, &value, state, &error);
    }
    return error;
}

} // namespace stopline::preload
