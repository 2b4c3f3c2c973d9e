#include "replay/seeker/questions/numbers/operation_reader.h"

#include "replay/seeker/mechanisms/probe/walk.h"

#include <algorithm>

namespace stopline::numbers {

std::optional<translation::Sampling> OperationReader::samplingOf(const process::ProcessMemory& memory,
                                                                 Address code) {
    const std::string bytes = memory.read(code, processor::kLongestInstruction);
    auto instruction = m_decoder.decode(bytes, code);
    std::optional<OperationSite> site =
        instruction ? OperationSite::of(*std::move(instruction)) : std::nullopt;
    if (!site || m_image.moduleAt(code) == seek::Module::Stopline ||
        m_image.moduleAt(code) == seek::Module::C) {
        return std::nullopt;
    }
    const auto [known, isNew] =
        m_numbers.try_emplace({code, bytes.substr(0, site->next - code)}, std::uint32_t(m_sites.size()));
    if (isNew) {
        const seek::Function* function = m_image.functionAt(code);
        site->line = function != nullptr ? function->rowAt(code).line : 0;
        site->isInMathLibrary = m_image.moduleAt(code) == seek::Module::Math;
        site->sampling.site = known->second;
        m_sites.push_back(*std::move(site));
    }
    return m_sites[known->second].sampling;
}

void OperationReader::beginSegment(std::uint64_t segment, std::uint64_t event) {
    m_segments.emplace_back(segment, event);
}

void OperationReader::setThread(Address pointer) {
    m_thread = std::uint16_t(std::ranges::find(m_threads, pointer, &Thread::pointer) - m_threads.begin());
    if (m_thread == m_threads.size()) {
        m_threads.push_back({pointer});
    }
    m_threads[m_thread].visits.resize(m_sites.size());
}

seek::Mark OperationReader::momentOf(const Source& source) const {
    const Address thread = m_threads.at(source.thread).pointer;
    const std::uint64_t segment = m_segments.at(source.segment).first;
    return (thread != 0 ? seek::inThread(segment, thread) : seek::Mark{segment})
        .then(seek::Trigger::code(m_sites.at(source.site).code), source.visit);
}

Execution OperationReader::describe(const Operation& operation, const Source& source) const {
    const OperationSite& site = m_sites.at(source.site);
    const seek::Mark moment = momentOf(source);
    const auto line = site.line != 0 ? m_image.files().lineAt(site.code) : std::nullopt;
    const debuginfo::CodeLine place = line ? *line : debuginfo::CodeLine{{}, 0, m_image.nameAt(site.code)};
    return {operation,
            {moment, m_segments[source.segment].second, site.code, place.file, place.line, place.function},
            {moment.then(seek::Trigger::code(site.next)),
             site.lanes.at(source.lane).result.cellOf(source.result, 0)}};
}

Held OperationReader::operandOf(const Operation& operation, const Source& source, bool isSecond) const {
    const OperationSite::Lane& lane = m_sites.at(source.site).lanes.at(source.lane);
    const bool addsProduct = lane.isFused() && !source.isProduct;
    if (!isSecond) {
        return addsProduct ? Held()
                           : Held{momentOf(source), lane.sources[0].cellOf(operation.first, source.memory)};
    }
    return {momentOf(source),
            lane.sources[addsProduct ? 2 : 1].cellOf(
                operation.second * (source.isProduct ? 1 : lane.addendSign), source.memory)};
}

} // namespace stopline::numbers
