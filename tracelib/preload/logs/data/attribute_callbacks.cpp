#include "tracelib/preload/logs/data/attribute_callbacks.h"

#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/logs/values/values.h"

#include <algorithm>
#include <string_view>

namespace stopline::preload {

namespace {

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
    const auto object = fromWord<MPI_Comm>(decodeHandle(callback.object));
    auto* const value = fromWord<void*>(callback.value);
    auto* const state = fromWord<void*>(functions.state);
    const LibraryScope programCode(false);
    return flag != nullptr ? fromWord<Copy>(functions.copy)(object, callback.key, state, value, copy, flag)
                           : fromWord<Delete>(functions.remove)(object, callback.key, value, state);
}

bool AttributeCallbacks::mayRunFortranCallback(const char* function) const {
    constexpr std::string_view kParts[] = {"Comm_free",   "Comm_disconnect", "Type_free",   "Win_free",
                                           "dup",         "set_attr",        "delete_attr", "Attr_put",
                                           "Attr_delete", "Finalize"};
    return m_hasFortranKeys.load(std::memory_order_relaxed) &&
           std::ranges::any_of(kParts, [name = std::string_view(function)](std::string_view part) {
               return name.ends_with(part) || name.ends_with("dup_with_info");
           });
}

} // namespace stopline::preload
