#include "replay/seeker/mechanisms/search/stops/site_conditions.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/expression/argument_filter.h"
#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>

namespace stopline::seek {

expression::ThreadView viewOfHit(const Hit& hit, Probe& probe) {
    const Tracee& tracee = probe.tracee();
    const bool other = hit.threadPc != 0;
    return {(other ? tracee.otherRegisters() : tracee.registers()).inDwarfOrder(),
            [&tracee, other](unsigned number) {
                constexpr std::uint64_t kBytes = 16;
                return (other ? tracee.otherMachine() : tracee.machine())
                    .read(flow::vectorRegister(number), kBytes);
            },
            [&tracee](Address address, std::uint64_t size) { return tracee.memory().read(address, size); }};
}

SiteConditions::SiteConditions(ProgramImage& image, const std::vector<const Site*>& sites) {
    for (const Site* site : sites) {
        m_filters[site->address] = expression::Term::word(0);
    }
    if (std::ranges::any_of(sites, [](const Site* site) { return site->condition.empty(); })) {
        return;
    }
    try {
        for (const Site* site : sites) {
            const expression::Term evaluator =
                expression::isArgumentFilter(site->condition)
                    ? expression::compileArgumentFilter(site->condition)
                    : expression::compile(site->condition,
                                          expression::withDerivedCounters(
                                              expression::Scope::ofCondition(image.files(), site->address)));
            if (const auto written = evaluator.forMachineCode(); written.isMissing()) {
                throw expression::Unsupported(written->text);
            }
            m_evaluators.emplace(site->address, evaluator);
        }
    } catch (const expression::Unsupported& reason) {
        STOPLINE_LOG("gdb evaluates the conditions, because ", reason.what());
        m_evaluators.clear();
    }
    for (const auto& [address, evaluator] : m_evaluators) {
        m_filters[address] = evaluator.apply("||", m_filters[address]);
    }
}

bool SiteConditions::add(const Hit& hit, Probe& probe) {
    m_hits += hit.times;
    const auto [first, end] = m_evaluators.equal_range(hit.trigger.address);
    try {
        return !hit.skimmed && std::any_of(first, end, [&](const auto& one) {
            return one.second(viewOfHit(hit, probe)).isTrue();
        });
    } catch (const expression::NoValue&) {
        return true;
    }
}

bool SiteConditions::replacesGdb() const {
    constexpr std::uint64_t kMostInGdb = 200;
    return !m_evaluators.empty() && m_hits > kMostInGdb;
}

} // namespace stopline::seek
