#include "tracelib/preload/datalog/attribute_callbacks.h"

#include "tracelib/preload/checkpoint/replay_layer.h"
#include "tracelib/preload/inputs/values.h"

#include <algorithm>

namespace stopline::preload {

constinit AttributeCallbacks attributeCallbacks{};

namespace {

// Communicators, datatypes and windows have the same representation.

int copyAttribute(MPI_Comm object, int key, void* state, void* value, void* copy, int* flag) {
    const Callback callback{static_cast<std::uint32_t>(toWord(state)), key, encodeHandle(toWord(object)),
                            toWord(value)};
    return replayLayer.callBack(callback, copy, flag);
}

int deleteAttribute(MPI_Comm object, int key, void* value, void* state) {
    return copyAttribute(object, key, state, value, nullptr, nullptr);
}

bool isProgramAddress(Word address) {
    return address != 0 && isProgramCode(fromWord<const void*>(address));
}

} // namespace

void AttributeCallbacks::add(const LoggedCall& call) {
    const Functions functions{call.words[0], call.words[1], call.words[3]};
    m_last = 0;
    // MPICH's Fortran layer changes the calling convention of its keys afterwards.
    if (isProgramAddress(call.site) && m_functions.reserve(m_count + 2)) {
        m_functions[m_count + 1] = functions;
        m_last = static_cast<std::uint32_t>(std::find(&m_functions[1], &m_functions[m_count + 1], functions) -
                                            m_functions.data());
        m_count = std::max(m_count, m_last);
    }
}

void AttributeCallbacks::wrap(void*& copy, void*& remove, void*& state) {
    if (m_last != 0) { // MPI's predefined functions ignore the state
        copy = isProgramAddress(toWord(copy)) ? reinterpret_cast<void*>(copyAttribute) : copy;
        remove = isProgramAddress(toWord(remove)) ? reinterpret_cast<void*>(deleteAttribute) : remove;
        state = fromWord<void*>(m_last);
    }
}

int AttributeCallbacks::invoke(const Callback& callback, void* copy, int* flag) {
    const Functions functions = m_functions[callback.functions];
    const auto object = fromWord<MPI_Comm>(decodeHandle(callback.object));
    auto* const value = fromWord<void*>(callback.value);
    auto* const state = fromWord<void*>(functions.state);
    const LibraryScope programCode(false);
    return flag != nullptr
               ? fromWord<decltype(&copyAttribute)>(functions.copy)(object, callback.key, state, value, copy,
                                                                    flag)
               : fromWord<decltype(&deleteAttribute)>(functions.remove)(object, callback.key, value, state);
}

} // namespace stopline::preload
