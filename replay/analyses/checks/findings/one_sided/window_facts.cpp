#include "replay/analyses/checks/findings/one_sided/window_facts.h"

#include "replay/analyses/checks/findings/one_sided/call_details.h"
#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

WindowFacts::WindowFacts(const Evidence& evidence, const CheckResults& results) : m_cutOff(results.cutOff()) {
    using Kind = trace::AccessRecord::Kind;
    results.forEachAccess(
        [&](const trace::CallMark& mark, const trace::AccessRecord& record, std::string_view) {
            if (record.kind == Kind::Cut) {
                m_cutOff = EventIndex(mark.event);
            }
            const MaybeCall call = record.kind <= Kind::Local ? results.callOf(mark) : MaybeCall();
            if (!call) {
                return;
            }
            if (record.kind == Kind::Window) {
                addMemory(evidence, *call, record);
                return;
            }
            if (record.kind != Kind::Local) {
                m_times[call->call.value()] = {record.begin, record.end};
            }
            if (record.kind != Kind::Sync) {
                const auto regions = record.usedRegions();
                m_uses[call->call.value()].push_back({record.kind == Kind::Local,
                                                      record.writes,
                                                      record.operation,
                                                      record.type,
                                                      record.typeBytes,
                                                      record.address,
                                                      record.first,
                                                      record.bytes,
                                                      {regions.begin(), regions.end()}});
            }
        });
}

void WindowFacts::addMemory(const Evidence& evidence, CallRef call, const trace::AccessRecord& record) {
    using enum trace::FunctionId;
    const trace::FunctionId function = trace::plainFunction(evidence.arguments(call).function);
    const Memory memory{call, record.address, record.bytes, record.argument};
    const std::uint64_t id = CallDetails(evidence.timeline).windowIdOf(call);
    if (function != Win_attach) {
        m_windows[id] = {
            memory, record.unit, function == Win_create_dynamic, function == Win_allocate_shared, {}};
        m_host = record.host;
    } else if (const auto window = m_windows.find(id); window != m_windows.end()) {
        window->second.attached.emplace(record.address, memory);
    }
}

const WindowFacts::Memory* WindowFacts::Window::memoryAt(std::int64_t address, CallIndex latest) const {
    const auto holds = [&](const Memory& one) {
        return one.address <= address && address < one.address + one.bytes && one.call.call <= latest;
    };
    if (!dynamic) {
        return holds(memory) ? &memory : nullptr;
    }
    const auto found = std::find_if(std::make_reverse_iterator(attached.upper_bound(address)),
                                    attached.rend(), [&](const auto& entry) { return holds(entry.second); });
    return found != attached.rend() ? &found->second : nullptr;
}

const WindowFacts::Window* WindowFacts::window(std::uint64_t id) const {
    const auto found = m_windows.find(id);
    return found != m_windows.end() ? &found->second : nullptr;
}

std::span<const WindowFacts::Use> WindowFacts::usesOf(CallIndex call) const {
    const auto found = m_uses.find(call.value());
    return found != m_uses.end() ? found->second : std::span<const Use>();
}

WindowFacts::Times WindowFacts::timesOf(CallIndex call) const {
    const auto found = m_times.find(call.value());
    return found != m_times.end() ? found->second : Times();
}

} // namespace stopline::replay
