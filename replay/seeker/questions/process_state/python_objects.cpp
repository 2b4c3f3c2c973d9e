#include "replay/seeker/questions/process_state/python_objects.h"

#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/questions/process_state/python_reader.h"
#include "replay/seeker/questions/process_state/variable_names.h"

#include <algorithm>

namespace stopline::verify {

namespace {

/// Such as the result of id(), or a handle of ctypes.
bool isAddress(ProcessView& process, const std::string& number) {
    const Address value = std::strtoull(number.c_str(), nullptr, 10);
    return process.space.looksLikePointer(value) ||
           (value != 0 && process.space.blockAt(value).value_or(Range()).begin == value);
}

} // namespace

PythonComparison::PythonComparison(ProcessView& live, ProcessView& replayed,
                                   const std::vector<Address>& modules, const std::function<void()>& tick)
    : m_live(live), m_replayed(replayed), m_layout(seek::readControl<trace::PythonLayout>(
                                              live.space.memory(), offsetof(trace::PythonControl, layout))) {
    addVariables(modules);
    for (; !m_pending.empty() && m_variables.size() <= VariableNames::kMostVariables; m_pending.pop_front()) {
        tick();
        compare(m_pending.front());
    }
}

std::vector<Address> PythonComparison::modulesOf(int pid) {
    AddressSpace space(pid);
    PythonReader reader(space, seek::readControl<trace::PythonLayout>(
                                   space.memory(), offsetof(trace::PythonControl, layout)));
    std::vector<Address> modules;
    for (const seek::PythonFrame& frame : seek::pythonFramesOf(space.memory())) {
        if (!reader.isFrozen(frame.address)) {
            modules.push_back(reader.globalsOf(frame.address));
        }
    }
    return modules;
}

void PythonComparison::addVariables(const std::vector<Address>& modules) {
    PythonReader live(m_live.space, m_layout);
    PythonReader replayed(m_replayed.space, m_layout);
    const auto add = [this](const std::vector<PythonObject::Part>& one,
                            const std::vector<PythonObject::Part>& other, const std::string& function) {
        for (const PythonObject::Part& variable : one) {
            const auto found = std::ranges::find(other, variable.name, &PythonObject::Part::name);
            m_pending.push_back(
                {variable.object, found != other.end() ? found->object : 0, variable.name, function});
        }
    };
    for (const Address module : modules) {
        if (m_seen.emplace(module, module).second) {
            add(live.variablesIn(module), replayed.variablesIn(module), {});
        }
    }
    const std::vector<seek::PythonFrame> frames = seek::pythonFramesOf(m_live.space.memory());
    const std::vector<seek::PythonFrame> others = seek::pythonFramesOf(m_replayed.space.memory());
    for (std::size_t i = 0;
         i < std::min(frames.size(), others.size()) && frames[i].firstLine == others[i].firstLine; ++i) {
        const Address frame = frames[i].address;
        const Address other = others[i].address;
        m_comparedBytes += frames[i].bytes;
        if (live.isFrozen(frame)) {
            continue;
        }
        if (m_seen.emplace(live.globalsOf(frame), replayed.globalsOf(other)).second) {
            add(live.variablesIn(live.globalsOf(frame)), replayed.variablesIn(replayed.globalsOf(other)), {});
        }
        add(live.localsOf(frame), replayed.localsOf(other), live.functionOf(frame));
    }
}

void PythonComparison::compare(const Pair& pair) {
    constexpr std::size_t kLongestName = 400;
    const auto objectIn = [this](ProcessView& process, Address object) {
        return object != 0 ? PythonReader(process.space, m_layout).read(object) : PythonObject{"unbound"};
    };
    if (pair.name.size() > kLongestName || m_seen.contains({pair.live, pair.replayed})) {
        return;
    }
    const PythonObject live = objectIn(m_live, pair.live);
    const PythonObject replayed = objectIn(m_replayed, pair.replayed);
    m_comparedBytes += sizeof(Address) * (1 + live.parts.size());
    if (live.type == "int" && replayed.type == "int" && isAddress(m_live, live.text) &&
        isAddress(m_replayed, replayed.text)) {
        return;
    }
    if (live.type != replayed.type || live.text != replayed.text) {
        report(pair, live.text.empty() ? live.type : live.text,
               replayed.text.empty() ? replayed.type : replayed.text);
        return;
    }
    if (live.parts.size() != replayed.parts.size()) {
        report(pair, std::to_string(live.parts.size()) + " items",
               std::to_string(replayed.parts.size()) + " items");
        return;
    }
    if (live.data.size() != 0 || !live.parts.empty()) {
        m_seen.emplace(pair.live, pair.replayed);
    }
    if (live.data.size() != 0) {
        Root& array =
            m_arrays.emplace_back(Root::Kind::Array, live.data.begin, replayed.data.begin, live.data.size());
        array.name = pair.name;
        array.function = pair.function;
        array.axes = live.axes;
        array.element = live.element;
    }
    for (std::size_t i = 0; i < live.parts.size(); ++i) {
        if (live.parts[i].name != replayed.parts[i].name) {
            report(pair, "an item " + live.parts[i].name, "an item " + replayed.parts[i].name);
            return;
        }
        m_pending.push_back(
            {live.parts[i].object, replayed.parts[i].object, pair.name + live.parts[i].name, pair.function});
    }
}

void PythonComparison::report(const Pair& pair, std::string live, std::string replayed) {
    constexpr std::size_t kLongestValue = 60;
    if (!m_reported.insert(pair.function + ' ' + pair.name.substr(0, pair.name.find('['))).second) {
        return;
    }
    const bool readable =
        std::ranges::all_of(live + replayed, [](char letter) { return letter >= ' ' && letter <= '~'; });
    if (!readable || std::max(live.size(), replayed.size()) > kLongestValue) {
        live = replayed = {};
    }
    m_variables.push_back(
        {pair.name, pair.name.substr(0, pair.name.find_first_of(".[")), pair.function, live, replayed});
}

} // namespace stopline::verify
