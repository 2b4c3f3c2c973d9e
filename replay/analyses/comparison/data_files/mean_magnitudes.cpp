// Reduces a file to a few numbers, by which the results of several jobs are ranked.
#include "replay/analyses/comparison/data_files/queries.h"
#include "replay/analyses/comparison/data_files/value_judge.h"

namespace stopline::data_files {

namespace {

/// Fill values and NaNs count as 0.
class MeanMagnitude {
  public:
    void add(double value) {
        m_sum += ordinaryMagnitude(value);
        ++m_count;
    }
    [[nodiscard]] std::uint64_t count() const { return m_count; }
    void addTo(Answer& answer, const std::string& name) const {
        if (m_count != 0) {
            answer.means.push_back(
                {.type = Element::Type::Double, .name = name, .value = m_sum / double(m_count)});
        }
    }

  private:
    double m_sum = 0;
    std::uint64_t m_count = 0;
};

} // namespace

Answer measureVariables(const Variables& all) {
    Answer answer;
    for (const auto& [name, one] : all) {
        MeanMagnitude mean;
        while (one.role == Variable::Role::Data && one.type >= Element::Type::Float &&
               mean.count() < one.length()) {
            for (const double value : one.readPiece(mean.count())) {
                mean.add(value);
            }
        }
        mean.addTo(answer, name);
    }
    return answer;
}

} // namespace stopline::data_files
