#pragma once

#include "gdbmi/debuginfo/struct_padding.h"
#include "replay/analyses/comparison/value_compare.h"

namespace stopline::compare {

/// Recognises structures that a program sends as raw bytes, with their padding.
///
/// The candidates are the structures that the calling function uses. One is taken for a call site if its size
/// divides a message, and its padding explains all differences there that do not look like doubles. Judge
/// owns it.
class Padding {
  public:
    explicit Padding(std::string program) : m_program(std::move(program)) {}

    /// Returns null if no structure is known for this data.
    [[nodiscard]] const debuginfo::StructPadding* layoutOf(const Contents& good, const Contents& bad,
                                                           const std::vector<replay::ValueField>& fields,
                                                           const SiteCall& call,
                                                           const std::function<void()>& tick);

  private:
    std::string m_program;
    std::map<std::string, std::vector<debuginfo::StructPadding>> m_candidates; ///< It is indexed by function.
    std::map<const CallSite*, const debuginfo::StructPadding*> m_taken;
};

[[nodiscard]] bool differsOnlyInPadding(const ValuePair& value, const debuginfo::StructPadding& layout);

} // namespace stopline::compare
